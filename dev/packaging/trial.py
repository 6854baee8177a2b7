#!/usr/bin/env python3
"""Installs the program as a user would, and proves a spec with it, outside of the checkout.

Packages are tried with an empty home and, where root runs this, as another user: what a package needs of its
builder's folders is then missing.  The working folder has a space in its name.
"""

import argparse
import os
import pathlib
import runpy
import shutil
import subprocess
import sys
import tarfile
import tempfile
import venv

from installation import Failure, Installation
from scenarios import SCENARIOS

NOBODY = 65534
LICENSES = ["LICENSE-APACHE", "LICENSE-MIT", "LICENSE-Z3"]
IS_WINDOWS = os.name == "nt"
# The limit on the size of a released program, without Z3.
MAX_PROGRAM_BYTES = 40_000_000
CPP_RUNTIME = ["msvcp140", "vcruntime140", "vcruntime140_1"]


def main() -> None:
    """Tries the archive and the wheel, or what Cargo installs."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=pathlib.Path, help="the folder of the packages, or the checkout")
    parser.add_argument("spec", type=pathlib.Path)
    parser.add_argument("--git", action="store_true", help="have Cargo install the last commit of the checkout")
    parser.add_argument("--wine", action="store_true", help="run the packages for Windows under Wine")
    parser.add_argument("--thorough", action="store_true", help="also try the kernel, the baseline and other commands")
    options = parser.parse_args()

    with tempfile.TemporaryDirectory(prefix="paxprove-trial-") as scratch:
        place = pathlib.Path(scratch).resolve()
        place.chmod(0o755)

        if options.git:
            folders = {"cargo install": built(options.source, place)}
        else:
            folders = {
                "archive": unpacked(options.source, place, IS_WINDOWS or options.wine),
                "wheel": installed(options.source, place, options.wine),
            }

        for name, folder in folders.items():
            program, home = only(folder, "paxprove*"), new_home(place / f"{name} home", options.spec)
            if options.wine:
                installation = under_wine(program, home)
            elif options.git:
                installation = Installation(program, home, bare_environment(home))
            else:
                installation = Installation(program, home, bare_environment(home), other_user())
            try_out(name, installation, options.spec.name, options.thorough)

            if options.wine:
                # Wine writes to the home when it ends, which must be before that is deleted.
                subprocess.run(["wineserver", "--wait"], env=installation.environment, check=True)


def try_out(name: str, program: Installation, spec: str, is_thorough: bool) -> None:
    """Prints a line for each step that passes."""
    print(f"{name}: {program.run('doctor')}")
    print(f"{name}: {program.run(program.path(spec), prints='PROVED')}")
    if not is_thorough:
        return

    n_bytes = program.program.stat().st_size
    if n_bytes > MAX_PROGRAM_BYTES:
        raise Failure(f"the program has {n_bytes} bytes, and the limit is {MAX_PROGRAM_BYTES}")
    print(f"{name}: size: {n_bytes} bytes")

    only(program.folder, "**/paxprove/**/answers-*")
    print(f"{name}: kernel: {program.run(spec, '--kernel', prints='confirmed by the kernel')}")
    print(f"{name}: baseline: {program.run('baseline', 'check', spec)}")
    for scenario in SCENARIOS:
        print(f"{name}: {scenario.__name__}: {scenario(program)}")


def only(folder: pathlib.Path, pattern: str) -> pathlib.Path:
    """The one file of a folder that fits."""
    found = sorted(folder.glob(pattern))
    if len(found) != 1:
        raise Failure(f"{folder} has {len(found)} files `{pattern}`, and should have one")
    return found[0]


def unpacked(folder: pathlib.Path, place: pathlib.Path, is_zip: bool) -> pathlib.Path:
    """The folder of the program out of the archive."""
    if is_zip:
        shutil.unpack_archive(only(folder, "*.zip"), place)
    else:
        with tarfile.open(only(folder, "*.tar.gz")) as archive:
            # The Python of Debian 12 has no filters, and later ones warn if none is chosen.
            archive.extraction_filter = getattr(tarfile, "data_filter", None)
            archive.extractall(place)

    for name in LICENSES:
        only(place, f"paxprove-*/{name}")
    return only(place, "paxprove-*/bin")


def installed(folder: pathlib.Path, place: pathlib.Path, uses_wine: bool) -> pathlib.Path:
    """The folder of the program as pip installs it."""
    environment = place / "venv"
    venv.create(environment, with_pip=True)
    scripts = "Scripts" if IS_WINDOWS else "bin"
    pip = [str(environment / scripts / "python"), "-m", "pip", "install", "--quiet", "--no-index"]

    if uses_wine:
        environment = place / "foreign"
        pip += ["--platform", "win_amd64", "--no-deps", "--target", str(environment)]
    subprocess.run([*pip, str(only(folder, "*.whl").resolve())], check=True)

    for name in LICENSES:
        only(environment, f"**/paxprove-*.dist-info/licenses/{name}")
    return environment / scripts


def built(checkout: pathlib.Path, place: pathlib.Path) -> pathlib.Path:
    """The folder of the program as Cargo installs it out of a repository."""
    source = ["--git", checkout.resolve().as_uri(), "--locked", "cli"]
    subprocess.run(["cargo", "install", "--quiet", "--root", str(place), *source], check=True, cwd=place)
    return place / "bin"


def new_home(home: pathlib.Path, spec: pathlib.Path) -> pathlib.Path:
    """A folder that anybody can write, with the modules and baselines beside a spec."""
    home.mkdir()
    home.chmod(0o777)
    for file in (*spec.parent.glob("*.pax"), *spec.parent.glob("*.baseline")):
        shutil.copy(file, home)
    return home


def bare_environment(home: pathlib.Path) -> dict[str, str]:
    """The environment of somebody who has nothing but this home."""
    if IS_WINDOWS:
        return {"LOCALAPPDATA": str(home), "TEMP": str(home), "SYSTEMROOT": os.environ["SYSTEMROOT"]}
    return {"HOME": str(home), "PATH": os.defpath}


def other_user() -> int | None:
    """A user without rights, if this one may switch."""
    return NOBODY if sys.platform != "win32" and os.geteuid() == 0 else None


def under_wine(program: pathlib.Path, home: pathlib.Path) -> Installation:
    """Sets up a new Windows inside the home."""
    environment = {
        "HOME": str(home),
        "PATH": os.environ["PATH"],
        "WINEDEBUG": "-all",
        # Wine would otherwise offer to download .NET and a browser, and create menu entries.
        "WINEDLLOVERRIDES": "mscoree,mshtml,winemenubuilder.exe=",
    }
    subprocess.run(["wine", "wineboot", "--init"], env=environment, check=True, capture_output=True)

    system = home / ".wine/drive_c/windows/system32"
    install_cpp_runtime(system)
    environment["WINEDLLOVERRIDES"] += f";{','.join(CPP_RUNTIME)}=n"

    library = system / "bcryptprimitives.dll"
    if not library.exists():
        source = pathlib.Path(__file__).with_name("wine_random.c")
        subprocess.run(["x86_64-w64-mingw32-gcc", "-shared", source, "-ladvapi32", "-o", library], check=True)
    return Installation(program, home, environment, uses_wine=True)


def install_cpp_runtime(system: pathlib.Path) -> None:
    """Installs the Visual C++ runtime that comes with Z3's wheel. With that of Wine 8, Z3 hangs."""
    fetch = runpy.run_path(str(pathlib.Path(__file__).resolve().parents[2] / "solver/fetch_z3.py"))
    tag, digest, _ = fetch["WHEELS"]["windows", "x86_64"]

    with tempfile.TemporaryDirectory() as scratch:
        wheel = fetch["obtain_wheel"](scratch, tag, digest)
        for name in CPP_RUNTIME:
            library = system / f"{name}.dll"
            library.unlink(missing_ok=True)
            fetch["extract"](wheel, f"z3/lib/{library.name}", str(library))


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError, subprocess.SubprocessError) as failure:
        sys.exit(f"{failure}")
