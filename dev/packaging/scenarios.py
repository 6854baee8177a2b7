"""The scenarios of `trial.py --thorough`, which use what differs between systems. Each returns its result."""

import dataclasses
import json
import subprocess
import threading
from collections.abc import Callable
from typing import Any

from installation import TIMEOUT_SECONDS, Failure, Installation

GRID = r"""---- MODULE Grid ----
EXTENDS Naturals
CONSTANT N
VARIABLES x, y
Init == x = 0 /\ y = 0
Next == \/ x' = (x + 1) % N /\ y' = y
        \/ y' = (y + 1) % N /\ x' = x
Inside == x < N
Near == x + y < 3
====
"""

COUNT = """---- MODULE Count ----
EXTENDS Naturals
(* --algorithm Count
variables n = 0;
begin
  Step: while n < 3 do n := n + 1; end while;
end algorithm; *)
====
"""

CLAIM = """---- MODULE Claim ----
EXTENDS Grid
ASSUME N = 5
THEOREM Init /\\ [][Next]_<<x, y>> => []Near
====
"""


def write_grid(program: Installation, size: int, invariant: str) -> None:
    """Writes a model with `size * size` states."""
    program.write("Grid.tla", GRID)
    program.write("Grid.cfg", f"INIT Init\nNEXT Next\nCONSTANT N = {size}\nINVARIANT {invariant}\n")


def tlc(program: Installation) -> str:
    """Finds a violation, and completes a search."""
    write_grid(program, 10, "Near")
    program.run("tlc", "Grid", code=12, prints="Invariant Near is violated")

    write_grid(program, 10, "Inside")
    return program.run("tlc", "-workers", "2", program.path("Grid.tla"), prints=" 100 distinct states found")


def links(program: Installation) -> str:
    """Runs a model through the link that stands in for Java."""
    write_grid(program, 10, "Inside")
    program.run("link", program.path("tools"), "java")

    java = dataclasses.replace(program, program=program.folder / "tools" / f"java{program.program.suffix}")
    return java.run("-jar", "tla2tools.jar", "Grid", prints=" 100 distinct states found")


def translate(program: Installation) -> str:
    """Edits a module in place, and checks the translation."""
    program.write("Count.tla", COUNT)
    program.run("translate", program.path("Count.tla"))
    if b"BEGIN TRANSLATION" not in (program.folder / "Count.tla").read_bytes():
        raise Failure("`translate` has not written the translation")

    program.write("Count.cfg", "SPECIFICATION Spec\n")
    return program.run("model-check", "Count.tla", prints="5 distinct states")


def checkpoint(program: Installation) -> str:
    """Stops and resumes a search twice, with states on disk."""
    write_grid(program, 1500, "Inside")
    search = ["model-check", "Grid.tla", "--state-dir", program.path("saved states"), "--checkpoint", "600"]
    search += ["--memory", "16", "--timeout", str(TIMEOUT_SECONDS)]

    program.run(*search, "--max-states", "1000", code=3)
    program.run(*search, "--resume", "--max-states", "1500000", code=3)
    return program.run(*search, "--resume", prints="2250000 distinct states")


def outputs(program: Installation) -> str:
    """Names a file in a report, and protects an input under another name."""
    write_grid(program, 10, "Near")
    program.run(program.path("Grid.tla"), "--format", "sarif", code=1, prints=program.uri("Grid.tla"))
    return program.run("model-check", "Grid.tla", "--dump", program.path("Grid.cfg"), code=2, prints="is an input")


def language_server(program: Installation) -> str:
    """Follows a name into a file that is not open, and refutes a theorem when it is saved."""
    program.write("Grid.tla", GRID)
    program.write("Claim.tla", CLAIM)

    with program.start("lsp") as server:
        watchdog = threading.Timer(TIMEOUT_SECONDS, server.kill)
        watchdog.start()
        try:
            found = edit_claim(server, program.uri("Claim.tla"))
        finally:
            watchdog.cancel()
            server.kill()

    if found != program.uri("Grid.tla"):
        raise Failure(f"the language server finds `Init` in {found}, instead of {program.uri('Grid.tla')}")
    return f"a violation is marked, and `Init` is found in {found}"


def edit_claim(server: subprocess.Popen[bytes], uri: str) -> str:
    """Acts as an editor, and returns the URI of the definition of `Init`."""
    request(server, "initialize", {"capabilities": {}})
    send(server, method="initialized", params={})

    document = {"uri": uri, "languageId": "tlaplus", "version": 1, "text": CLAIM}
    send(server, method="textDocument/didOpen", params={"textDocument": document})
    send(server, method="textDocument/didSave", params={"textDocument": {"uri": uri}})
    receive(server, lambda it: any(mark["code"] == "violated" for mark in marks(it)))

    place = {"textDocument": {"uri": uri}, "position": {"line": 3, "character": 9}}
    definition = request(server, "textDocument/definition", place)

    request(server, "shutdown", None)
    send(server, method="exit")
    if server.wait() != 0:
        raise Failure(f"the language server ends with {server.returncode}")
    return str(definition["uri"])


def marks(message: Any) -> Any:
    """The diagnostics that a message publishes."""
    return message["params"]["diagnostics"] if message.get("method") == "textDocument/publishDiagnostics" else []


def request(server: subprocess.Popen[bytes], method: str, params: object) -> Any:
    """The result of a request."""
    send(server, id=method, method=method, params=params)
    return receive(server, lambda it: it.get("id") == method)["result"]


def send(server: subprocess.Popen[bytes], **message: object) -> None:
    """Sends one message."""
    assert server.stdin
    body = json.dumps({"jsonrpc": "2.0", **message}).encode()
    server.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
    server.stdin.flush()


def receive(server: subprocess.Popen[bytes], is_wanted: Callable[[Any], bool]) -> Any:
    """The next message that is wanted."""
    assert server.stdout
    while header := server.stdout.readline():
        server.stdout.readline()
        message = json.loads(server.stdout.read(int(header.removeprefix(b"Content-Length:"))))
        if is_wanted(message):
            return message
    raise Failure("the language server has ended without the expected message")


SCENARIOS = [tlc, links, translate, checkpoint, outputs, language_server]
