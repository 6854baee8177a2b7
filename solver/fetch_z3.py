#!/usr/bin/env python3
"""Puts the pinned Z3 into a directory.

    fetch_z3.py DIRECTORY SYSTEM MACHINE    the library, out of the wheel `z3-solver`
    fetch_z3.py DIRECTORY source            the source, out of the source distribution of that package

The hash of either is checked.
It comes from the file that PAXPROVE_Z3_WHEEL or PAXPROVE_Z3_SOURCE names, or else from the package index that pip is
configured for: through pip where there is one, and otherwise by reading the index ourselves, since a bare
Python may come without pip. Only the standard library is used. Nothing is left behind on failure.
"""

from __future__ import annotations

import configparser
import hashlib
import html.parser
import os
import platform
import re
import shutil
import ssl
import subprocess
import sys
import tempfile
import urllib.parse
import urllib.request
import zipfile
from collections.abc import Callable
from typing import Any

VERSION = "5.5.0.0"
DEFAULT_INDEX = "https://pypi.org/simple"

# (system, machine) -> platform tag of the wheel, hash of the wheel, file of the library.
WHEELS = {
    ("linux", "x86_64"): (
        "manylinux_2_27_x86_64",
        "fd14a8733748c4e5a6f8aa458ab592753436c97ee0900a17bcfd6f618bc7d060",
        "libz3.so",
    ),
    ("linux", "aarch64"): (
        "manylinux_2_38_aarch64",
        "c5b8e9128dc835a341ab603541e8439af2c8643ee90900f77dc37e8edd6442f4",
        "libz3.so",
    ),
    ("macos", "aarch64"): (
        "macosx_13_0_arm64",
        "e891d3a0e31f5899d3beed8345b4565787cb59d9e2bb205ec86a776674096e89",
        "libz3.dylib",
    ),
    ("macos", "x86_64"): (
        "macosx_13_0_x86_64",
        "a48f023c77cbd15a9b1a91289e72a4cf186670478a06434e1bc77c98c76b2374",
        "libz3.dylib",
    ),
    ("windows", "x86_64"): (
        "win_amd64",
        "da263914d924fae7893d4c85a6fcecfe5fd114a6db44919d38ed7b7ff7efef5c",
        "libz3.dll",
    ),
}
SOURCE_HASH = "9dcffbd8f18f12307611d484d37eb562dacb2c7bb2df3fedbc93e9c61ed1c915"
# The modification time of the library, in seconds since 1970. Cargo watches the file, and would build everything
# that uses Z3 a second time if it were newer than the start of the build that fetched it.
MODIFIED = 1_000_000_000


class Failure(Exception):
    """An error that is reported to the user without a traceback."""


def main() -> None:
    directory, *what = sys.argv[1:]
    if what == ["source"]:
        install_source(directory)
    else:
        install_library(directory, *what)


def install_source(directory: str) -> None:
    """Creates the directory, with Z3's `CMakeLists.txt` at its top."""
    name = f"z3_solver-{VERSION}"
    with tempfile.TemporaryDirectory(prefix="fetch-", dir=os.path.dirname(directory)) as scratch:
        # pip would run the package's build script to download its source.
        archive = obtain(scratch, f"{name}.tar.gz", SOURCE_HASH, "PAXPROVE_Z3_SOURCE", [without_pip])
        shutil.unpack_archive(archive, scratch, "gztar")
        os.replace(os.path.join(scratch, name, "core"), directory)


def install_library(directory: str, system: str, machine: str) -> None:
    if (system, machine) not in WHEELS:
        raise Failure(f"there is no prebuilt Z3 for {system} on {machine}")
    tag, expected, library = WHEELS[system, machine]
    check_host(system, machine, tag)
    os.makedirs(directory, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="fetch-", dir=directory) as scratch:
        fresh = os.path.join(scratch, library)
        extract(obtain_wheel(scratch, tag, expected), f"z3/lib/{library}", fresh)
        if system == "macos":
            set_install_name(fresh)

        companion = write_exports(fresh) if system == "windows" else link_soname(fresh)
        os.chmod(fresh, 0o755)
        os.utime(fresh, (MODIFIED, MODIFIED))

        # The library comes last, because the build takes it for the sign of a complete installation.
        for path in (companion, fresh):
            os.replace(path, os.path.join(directory, os.path.basename(path)))


def check_host(system: str, machine: str, tag: str) -> None:
    """Fails if the library is for this machine, but needs a newer glibc or macOS than it has."""
    host_system = sys.platform.replace("darwin", "macos")
    host_machine = platform.machine().replace("arm64", "aarch64")
    if (system, machine) != (host_system, host_machine):
        return
    name, found = ("macOS", platform.mac_ver()[0]) if system == "macos" else platform.libc_ver()
    # A Python built with an old SDK reports every macOS since 11 as 10.16.
    if name not in ("glibc", "macOS") or found in ("", "10.16"):
        return
    needed = ".".join(tag.split("_")[1:3])
    if major_minor(found) < major_minor(needed):
        raise Failure(f"the prebuilt Z3 for {system} on {machine} needs {name} {needed}, but this machine has {found}")


def major_minor(version: str) -> list[int]:
    return [int(part) for part in f"{version}.0".split(".")[:2]]


def obtain_wheel(scratch: str, tag: str, expected: str) -> str:
    name = f"z3_solver-{VERSION}-py3-none-{tag}.whl"
    return obtain(scratch, name, expected, "PAXPROVE_Z3_WHEEL", [with_pip, without_pip])


def obtain(scratch: str, name: str, expected: str, variable: str, ways: list[Callable[[str, str], str]]) -> str:
    """The path of a file whose hash is the expected one: that which the variable names, or else a download."""
    given = os.environ.get(variable)
    if given:
        if not os.path.isfile(given):
            raise Failure(f"{variable} names {given}, which is not a file")
        verify(given, expected)
        return given
    problems = []
    for way in ways:
        try:
            path = way(scratch, name)
        except (Failure, OSError, ValueError, subprocess.SubprocessError) as error:
            problems.append(f"{way.__name__.replace('_', ' ')}: {error}")
            continue
        verify(path, expected)
        return path
    raise Failure(f"could not get {name}: " + "; ".join(problems))


def verify(path: str, expected: str) -> None:
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        for block in iter(lambda: file.read(1 << 20), b""):
            digest.update(block)
    if digest.hexdigest() != expected:
        raise Failure(f"{path} has sha256 {digest.hexdigest()}, but {expected} is expected")


def with_pip(scratch: str, name: str) -> str:
    tag = os.path.splitext(name)[0].rpartition("-")[2]
    command = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--only-binary=:all:"]
    command += ["--platform", tag, "--dest", scratch, f"z3-solver=={VERSION}"]
    done = subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, check=False)
    path = os.path.join(scratch, name)
    if done.returncode != 0 or not os.path.isfile(path):
        lines = done.stderr.strip().splitlines() or ["no wheel"]
        raise Failure(lines[-1])
    return path


def without_pip(scratch: str, name: str) -> str:
    """Reads the index by itself, as pip would."""
    settings = pip_settings()
    context = ssl.create_default_context(cafile=settings.get("cert") or None)
    timeout = float(settings.get("timeout", "60"))
    problems = []
    for page in pages(settings):
        try:
            link = find(page, name, context, timeout)
            path = os.path.join(scratch, name)
            with open_url(link, context, timeout) as source, open(path, "wb") as target:
                shutil.copyfileobj(source, target)
            return path
        except (Failure, OSError, ValueError) as error:
            problems.append(f"{without_secret(page)}: {error}")
    raise Failure("; ".join(problems) or "no package index is configured")


def pages(settings: dict[str, str]) -> list[str]:
    """The pages that may link to wheels, in the order in which they are tried."""
    found = settings.get("find-links", "").split()
    if settings.get("no-index", "").lower() not in ("1", "true", "yes", "on"):
        indexes = [settings.get("index-url", DEFAULT_INDEX)] + settings.get("extra-index-url", "").split()
        found += [index.rstrip("/") + "/z3-solver/" for index in indexes]
    return found


def find(page: str, name: str, context: ssl.SSLContext, timeout: float) -> str:
    """The address of the file `name` as `page` gives it."""
    folder = re.sub("^file://", "", page)
    if os.path.isdir(folder):
        if not os.path.isfile(os.path.join(folder, name)):
            raise Failure("the file is not there")
        return "file://" + urllib.request.pathname2url(os.path.abspath(os.path.join(folder, name)))
    if "://" not in page:
        raise Failure("no such folder")
    with open_url(page, context, timeout) as answer:
        base, text = answer.geturl(), answer.read().decode("utf-8", "replace")
    links = Links()
    links.feed(text)
    for link in links.found:
        target: str = urllib.parse.urljoin(base, link)
        if urllib.parse.unquote(urllib.parse.urlparse(target).path).endswith("/" + name):
            return target.split("#")[0]
    raise Failure("the file is not there")


class Links(html.parser.HTMLParser):
    """Gathers the targets of all links of a page."""

    def __init__(self) -> None:
        super().__init__()
        self.found: list[str] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.found += [value for key, value in attrs if tag == "a" and key == "href" and value]


def open_url(url: str, context: ssl.SSLContext, timeout: float) -> Any:
    """Opens `url`; a user and password in it are sent as basic authentication, to that server only."""
    parts = urllib.parse.urlsplit(url)
    request = urllib.request.Request(without_secret(url), headers={"Accept": "text/html, */*"})
    if parts.username:
        import base64

        pair = f"{urllib.parse.unquote(parts.username)}:{urllib.parse.unquote(parts.password or '')}"
        request.add_header("Authorization", "Basic " + base64.b64encode(pair.encode()).decode())
    opener = urllib.request.build_opener(urllib.request.HTTPSHandler(context=context), Redirects)
    return opener.open(request, timeout=timeout)


class Redirects(urllib.request.HTTPRedirectHandler):
    """Follows redirects, and drops the password if the scheme, the host or the port changes."""

    def redirect_request(self, req: urllib.request.Request, *args: Any, **kwargs: Any) -> Any:
        redirected = super().redirect_request(req, *args, **kwargs)
        if redirected and (redirected.type, redirected.host) != (req.type, req.host):
            redirected.remove_header("Authorization")
        return redirected


def without_secret(url: str) -> str:
    parts = urllib.parse.urlsplit(url)
    return urllib.parse.urlunsplit(parts._replace(netloc=parts.netloc.rpartition("@")[2]))


def pip_settings() -> dict[str, str]:
    """pip's settings that concern downloads; later sources override earlier ones."""
    settings: dict[str, str] = {}
    chosen = os.environ.get("PIP_CONFIG_FILE")
    home = os.path.expanduser("~")
    config_home = os.environ.get("XDG_CONFIG_HOME") or os.path.join(home, ".config")
    config_dirs = (os.environ.get("XDG_CONFIG_DIRS") or "/etc/xdg").split(":")
    files = [os.path.join(folder, "pip", "pip.conf") for folder in reversed(config_dirs)]
    files += ["/etc/pip.conf", os.path.join("/Library", "Application Support", "pip", "pip.conf")]
    files += [os.path.join(home, ".pip", "pip.conf"), os.path.join(config_home, "pip", "pip.conf")]
    files += [os.path.join(home, "Library", "Application Support", "pip", "pip.conf")]
    if chosen:
        files = [] if chosen == os.devnull else files + [chosen]
    for file in files:
        parser = configparser.RawConfigParser()
        try:
            parser.read(file, encoding="utf-8")
        except configparser.Error as error:
            raise Failure(f"{file}: {error}") from error
        for section in ("global", "download"):
            if parser.has_section(section):
                settings.update((key.replace("_", "-"), value) for key, value in parser.items(section))
    for key, value in os.environ.items():
        if key.startswith("PIP_"):
            settings[key[len("PIP_") :].lower().replace("_", "-")] = value
    if "default-timeout" in settings:
        settings.setdefault("timeout", settings["default-timeout"])
    return settings


def extract(wheel: str, member: str, path: str) -> None:
    with zipfile.ZipFile(wheel) as archive, archive.open(member) as source, open(path, "wb") as target:
        shutil.copyfileobj(source, target)


def set_install_name(path: str) -> None:
    """Prefixes a macOS library's install name with `@rpath`, so that the loader searches a program's run path.

    The change invalidates the library's signature, so it is signed again, ad hoc.
    """
    rename = ["install_name_tool", "-id", f"@rpath/{os.path.basename(path)}", path]
    for command in (rename, ["codesign", "--force", "--sign", "-", path]):
        if shutil.which(command[0]) is None:
            raise Failure(f"`{command[0]}` is missing: install Apple's tools with `xcode-select --install`")
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failure(f"`{command[0]}` failed: {done.stderr.strip()}")


def link_soname(path: str) -> str:
    """Returns a new link beside a library: the linker looks for the plain name, the loader for the soname."""
    stem, suffix = os.path.splitext(path)
    series = ".".join(VERSION.split(".")[:2])
    alias = f"{path}.{series}" if suffix == ".so" else f"{stem}.{series}{suffix}"
    os.symlink(os.path.basename(path), alias)
    return alias


def write_exports(path: str) -> str:
    """Returns a new module-definition file beside a DLL, with the functions from its table of exported names."""
    with open(path, "rb") as library:
        names = sorted(set(re.findall(rb"\0(Z3_[a-z]\w*)(?=\0)", library.read())))

    exports = os.path.splitext(path)[0] + ".def"
    with open(exports, "wb") as file:
        file.write(b"\n".join([b"LIBRARY " + os.path.basename(path).encode(), b"EXPORTS", *names, b""]))
    return exports


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError, KeyError, zipfile.BadZipFile) as failure:
        sys.exit(f"{failure}")
