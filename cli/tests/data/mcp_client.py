"""Uses `paxprove mcp` as a coding agent would. Usage: mcp_client.py PAXPROVE, in the folder of the models."""

import sys
from pathlib import Path

import anyio
from mcp import Client, StdioServerParameters
from mcp.types import TextContent


async def call(client: Client, tool: str, is_error: bool = False, **arguments: object) -> str:
    """The text of a tool's result."""
    result = await client.call_tool(tool, arguments)
    [content] = result.content
    assert isinstance(content, TextContent)
    assert result.is_error == is_error, content.text
    assert result.structured_content["text"] == content.text
    return content.text


async def find_invariant(client: Client) -> None:
    """Calls each tool. Only `write` may change the module."""
    module = Path("Tickets.tla")
    original = module.read_text()
    conjuncts = Path("Tickets.conjuncts").read_text().splitlines()

    await call(client, "check", file="Tickets")
    assert "NOTHING VIOLATED" in await call(client, "model-check", file="Tickets")
    assert "Exclusive: not inductive" in await call(client, "try", file="Tickets")
    assert "\nPROVED" in await call(client, "try", file="Tickets", conjuncts=conjuncts)
    assert module.read_text() == original

    await call(client, "try", file="Tickets", conjuncts=conjuncts, write=True)
    assert "Conjunct3 ==" in module.read_text()
    assert "\nPROVED" in await call(client, "prove", file="Tickets")
    assert "deadlock" in await call(client, "explain", what="deadlock")


async def make_mistakes(client: Client) -> None:
    """Bad input is an error of the tool, and a value is never taken for an option."""
    assert "Missing" in await call(client, "prove", is_error=True, file="Missing.tla")
    assert "`file` is missing" in await call(client, "prove", is_error=True)
    assert "no parameter `files`" in await call(client, "check", is_error=True, files="Tickets")
    assert "error" in await call(client, "try", is_error=True, file="Tickets", conjuncts=["--write"])


def n_searches() -> int:
    """The number of processes that check the endless model in this folder."""
    n_found = 0
    for process in Path("/proc").glob("[0-9]*"):
        try:
            is_here = (process / "cwd").resolve() == Path.cwd()
            n_found += is_here and b"Endless" in (process / "cmdline").read_bytes()
        except OSError:
            continue
    return n_found


async def cancel_search(client: Client) -> None:
    """Cancels a search at its first progress report, which must end its process."""
    seen: list[int] = []
    with anyio.CancelScope() as scope:

        async def on_progress(progress: float, total: float | None, message: str | None) -> None:
            seen.append(n_searches())
            scope.cancel()

        await client.call_tool("model-check", {"file": "Endless"}, progress_callback=on_progress)
    assert scope.cancelled_caught
    assert seen[0] == 1

    # The search would end by itself after a minute.
    with anyio.fail_after(40):
        while n_searches() > 0:
            await anyio.sleep(0.05)
    await call(client, "check", file="Tickets")


async def main() -> None:
    """Runs all parts in the latest revision, and some in the last one with a handshake."""
    server = StdioServerParameters(command=sys.argv[1], args=["mcp"], env={"PAXPROVE_CACHE": "off"})
    async with Client(server, mode="legacy") as client:
        assert client.protocol_version == "2025-11-25"
        await call(client, "check", file="Tickets")
        await make_mistakes(client)

    async with Client(server) as client:
        assert client.protocol_version == "2026-07-28"
        assert "# Finding missing conjuncts" in (client.instructions or "")
        tools = (await client.list_tools()).tools
        assert [tool.name for tool in tools] == ["check", "model-check", "prove", "try", "eval", "explain"]

        await find_invariant(client)
        await make_mistakes(client)
        await cancel_search(client)


anyio.run(main)
