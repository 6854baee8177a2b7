#!/usr/bin/env python3
"""Packs a program that was built into what people install: `package.py PROGRAM LIBRARY FOLDER`.

PROGRAM is the `paxprove` that Cargo built, LIBRARY the Z3 that it is linked to.  Into FOLDER come a tarball, which
runs wherever it is unpacked, and a wheel for pip.  Both hold `bin/paxprove` and `lib/libz3...`, where the program
looks for the library (its run path begins with `$ORIGIN/../lib`), so neither needs anything of the builder's.
For `paxprove.exe`, the archive is a ZIP file, and the library lies beside the program.

The wheel holds no Python, and the program is built already: so it is written here, by the standard library alone,
rather than by a tool that would build everything again.
"""

import argparse
import base64
import hashlib
import io
import json
import pathlib
import platform
import re
import shutil
import stat
import subprocess
import sys
import tarfile
import tempfile
import zipfile

NAME = "paxprove"
SUMMARY = "Proves invariants of distributed protocols that are written in TLA+"
# The license of the program, and that of Z3, as an SPDX expression.
LICENSE = "(MIT OR Apache-2.0) AND MIT"
ROOT = pathlib.Path(__file__).resolve().parents[2]
LICENSE_FILES = [ROOT / "LICENSE-APACHE", ROOT / "LICENSE-MIT", ROOT / "dev/packaging/LICENSE-Z3"]


class Failure(Exception):
    """What the user is told, without a traceback."""


def main() -> None:
    """Writes both packages, and prints where they are."""
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("program", "library", "folder"):
        parser.add_argument(name, type=pathlib.Path)
    parser.add_argument("--auditwheel", help="the program that derives the manylinux tag; the default tag is linux")
    parser.add_argument("--glibc", metavar="X.Y", help="fail if the manylinux tag needs a newer glibc")
    options = parser.parse_args()
    if options.glibc and not options.auditwheel:
        parser.error("--glibc needs --auditwheel")

    program, library, folder = options.program, options.library, options.folder
    folder.mkdir(parents=True, exist_ok=True)
    version = workspace_version()
    licenses = {path.name: path.read_bytes() for path in LICENSE_FILES}

    with tempfile.TemporaryDirectory() as scratch:
        files = {f"bin/{NAME}{program.suffix}": stripped(program, pathlib.Path(scratch))}

    if program.suffix == ".exe":
        system = "win_amd64"
        files[f"bin/{library.name}"] = library.read_bytes()
        print(zip_archive(folder, f"{NAME}-{version}-{system}", files | licenses))
    else:
        system = unix_system()
        files[f"lib/{loaded_name(program)}"] = library.read_bytes()
        if options.auditwheel:
            system = manylinux_tag(options.auditwheel, system, files, options.glibc)
        print(tarball(folder, f"{NAME}-{version}-{system}", files | licenses))

    print(wheel(folder, version, system, files, licenses))


def workspace_version() -> str:
    """The version in the manifest; a program for another system cannot be asked."""
    found = re.search(r'^version = "(.+)"$', (ROOT / "Cargo.toml").read_text(encoding="utf-8"), re.MULTILINE)
    if not found:
        raise Failure("Cargo.toml has no version")
    return found[1]


def loaded_name(program: pathlib.Path) -> str:
    """The name by which the program asks for Z3."""
    if sys.platform == "darwin":
        lines = run(["otool", "-L", str(program)]).splitlines()
        names = [pathlib.PurePath(line.split()[0]).name for line in lines if "libz3" in line]
    else:
        lines = run(["readelf", "-d", str(program)]).splitlines()
        names = [line.split("[")[1].rstrip("]") for line in lines if "(NEEDED)" in line and "libz3" in line]
    if len(names) != 1:
        raise Failure(f"{program} is not linked to a shared Z3; it can be copied as it is")
    return names[0]


def stripped(program: pathlib.Path, scratch: pathlib.Path) -> bytes:
    """The program without what only a debugger reads."""
    copy = scratch / program.name
    shutil.copy(program, copy)
    if program.suffix != ".exe":
        run(["strip", str(copy)])
    elif sys.platform != "win32":
        run(["x86_64-w64-mingw32-strip", str(copy)])

    if sys.platform == "darwin":
        # Stripping may invalidate the signature, without which macOS on arm64 does not start a program.
        run(["codesign", "--force", "--sign", "-", str(copy)])
    return copy.read_bytes()


def run(command: list[str]) -> str:
    """What a command prints."""
    try:
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout
    except (OSError, subprocess.CalledProcessError) as error:
        raise Failure(f"`{' '.join(command)}` failed: {getattr(error, 'stderr', None) or error}") from error


def unix_system() -> str:
    """System and machine, as in the name of a wheel."""
    machine = platform.machine().replace("-", "_")
    if sys.platform == "darwin":
        release = ".".join(platform.mac_ver()[0].split(".")[:1])
        return f"macosx_{release}_0_{machine}"
    return f"linux_{machine}"


def manylinux_tag(auditwheel: str, system: str, files: dict[str, bytes], max_glibc: str | None) -> str:
    """The most compatible tag that the files' symbol versions and needed libraries allow, according to auditwheel."""
    with tempfile.TemporaryDirectory() as scratch:
        draft = wheel(pathlib.Path(scratch), "0", system, files, {}, compression=zipfile.ZIP_STORED)
        report = json.loads(run([auditwheel, "show", "--json", str(draft)]))

    tag: str = report["overall_tag"]
    needs = json.dumps({key: report[key] for key in ("external_libs", "versioned_symbols")}, indent=2)
    glibc = re.match(r"manylinux_(\d+)_(\d+)_", tag)
    if not glibc:
        raise Failure(f"no manylinux tag fits the program and Z3, which need:\n{needs}")
    if max_glibc and [int(part) for part in glibc.groups()] > [int(part) for part in max_glibc.split(".")]:
        raise Failure(f"the packages should run on glibc {max_glibc}, but their tag is {tag}; they need:\n{needs}")
    return tag


def zip_archive(folder: pathlib.Path, stem: str, files: dict[str, bytes]) -> pathlib.Path:
    """Writes `STEM.zip`."""
    path = folder / f"{stem}.zip"
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(f"{stem}/{name}", content)
    return path


def tarball(folder: pathlib.Path, stem: str, files: dict[str, bytes]) -> pathlib.Path:
    """Writes `STEM.tar.gz`."""
    path = folder / f"{stem}.tar.gz"
    with tarfile.open(path, "w:gz", compresslevel=6) as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(f"{stem}/{name}")
            entry.size, entry.mode = len(content), 0o755 if name.startswith(("bin/", "lib/")) else 0o644
            archive.addfile(entry, io.BytesIO(content))
    return path


def wheel(
    folder: pathlib.Path,
    version: str,
    system: str,
    files: dict[str, bytes],
    licenses: dict[str, bytes],
    compression: int = zipfile.ZIP_DEFLATED,
) -> pathlib.Path:
    """Writes a wheel, which pip unpacks into the `bin/` and `lib/` of an environment."""
    stem, tag = f"{NAME}-{version}", f"py3-none-{system}"
    if system.startswith("win"):
        content = {f"{stem}.data/scripts/{name.removeprefix('bin/')}": data for name, data in files.items()}
    else:
        # auditwheel follows the run path inside the wheel. From `scripts/`, it would not find the bundled Z3.
        content = {f"{stem}.data/data/{name}": data for name, data in files.items()}

    metadata = f"Metadata-Version: 2.4\nName: {NAME}\nVersion: {version}\nSummary: {SUMMARY}\n"
    metadata += f"License-Expression: {LICENSE}\n" + "".join(f"License-File: {name}\n" for name in licenses)
    content |= {f"{stem}.dist-info/licenses/{name}": text for name, text in licenses.items()}
    kind = f"Wheel-Version: 1.0\nGenerator: {NAME}\nRoot-Is-Purelib: false\nTag: {tag}\n"
    content[f"{stem}.dist-info/METADATA"] = metadata.encode()
    content[f"{stem}.dist-info/WHEEL"] = kind.encode()
    record = "".join(f"{name},sha256={digest(data)},{len(data)}\n" for name, data in content.items())
    content[f"{stem}.dist-info/RECORD"] = f"{record}{stem}.dist-info/RECORD,,\n".encode()
    path = folder / f"{stem}-{tag}.whl"
    with zipfile.ZipFile(path, "w") as archive:
        for name, data in content.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (stat.S_IFREG | (0o755 if ".data/" in name else 0o644)) << 16
            entry.compress_type = compression
            archive.writestr(entry, data)
    return path


def digest(data: bytes) -> str:
    """A hash as wheels write it."""
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as failure:
        sys.exit(f"{failure}")
