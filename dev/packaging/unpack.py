#!/usr/bin/env python3
"""Installs a package of `package.py` for the GitHub Action: `unpack.py PACKAGE SHA256 FOLDER`.

PACKAGE is a URL, a path or a pattern for one path. SHA256 may be empty, except for a URL.
FOLDER is replaced by the package's `bin/` and `lib/`. A runner may lack pip, so only the standard library is used.
"""

from __future__ import annotations

import glob
import hashlib
import http.client
import io
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import urllib.request
import zipfile
import zlib

# A file of the program in an archive or a wheel. A wheel's `scripts/` is installed as `bin/`.
PROGRAM_FILE = re.compile(r"paxprove-[^/]+/(?:data/)?(?P<folder>bin|scripts|lib)/(?P<name>\w[\w.-]*)")
PROGRAM = "bin/paxprove.exe" if os.name == "nt" else "bin/paxprove"
# A download fails if the server is silent for this long.
TIMEOUT_SECONDS = 60


class Failure(Exception):
    """An error that is reported to the user without a traceback."""


def main() -> None:
    """Verifies the package, unpacks it, and prints the program's version."""
    if len(sys.argv) != 4:
        raise Failure("usage: unpack.py PACKAGE SHA256 FOLDER")
    source, expected, folder = sys.argv[1].strip(), sys.argv[2].strip().lower(), pathlib.Path(sys.argv[3])
    is_url = source.startswith(("https://", "http://"))
    if not source:
        raise Failure("`package-sha256` is set, but `package` is empty")
    if is_url and not expected:
        raise Failure("a package from a URL needs `package-sha256`")

    package = download(source) if is_url else find_file(source).read_bytes()
    actual = hashlib.sha256(package).hexdigest()
    if expected and actual != expected:
        raise Failure(f"the package has the SHA-256 hash {actual}, but `package-sha256` is {expected}")

    install(read_members(package), folder)
    check_start(folder / PROGRAM)


def download(url: str) -> bytes:
    """The content of a URL."""
    try:
        with urllib.request.urlopen(url, timeout=TIMEOUT_SECONDS) as response:
            return bytes(response.read())
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise Failure(f"cannot download the package: {error}") from error


def find_file(pattern: str) -> pathlib.Path:
    """The one file that a path or a pattern names."""
    paths = [pattern] if os.path.isfile(pattern) else glob.glob(pattern)
    if len(paths) != 1:
        raise Failure(f"`{pattern}` matches {len(paths)} files, but should match one package")
    return pathlib.Path(paths[0])


def read_members(package: bytes) -> dict[str, bytes]:
    """The regular files of a ZIP file or a tarball. The content decides the format, since a URL may have no suffix."""
    try:
        if package.startswith(b"PK\x03\x04"):
            with zipfile.ZipFile(io.BytesIO(package)) as archive:
                return {name: archive.read(name) for name in archive.namelist()}
        with tarfile.open(fileobj=io.BytesIO(package), mode="r:gz") as tarball:
            streams = ((member.name, tarball.extractfile(member)) for member in tarball if member.isfile())
            return {name: stream.read() for name, stream in streams if stream}
    except (OSError, EOFError, tarfile.TarError, zipfile.BadZipFile, zlib.error) as error:
        raise Failure(f"the package is not a complete wheel, tarball or ZIP file: {error}") from error


def install(members: dict[str, bytes], folder: pathlib.Path) -> None:
    """Replaces a folder by the program and its library. No other member is written."""
    files = {}
    for name, content in members.items():
        found = PROGRAM_FILE.fullmatch(name)
        if found:
            subfolder = "lib" if found["folder"] == "lib" else "bin"
            files[f"{subfolder}/{found['name']}"] = content
    if PROGRAM not in files:
        raise Failure(f"the package has no `{PROGRAM}`; is it a package of paxprove for this platform?")

    if folder.exists():
        shutil.rmtree(folder)
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        path.chmod(0o755)


def check_start(program: pathlib.Path) -> None:
    """Fails if the program does not start, so that the loader's exit code is not taken for a verdict."""
    try:
        subprocess.run([str(program), "--version"], check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise Failure(f"the package's program does not start; is it for this platform? {error}") from error


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as failure:
        print(f"::error::{failure}")
        sys.exit(1)
