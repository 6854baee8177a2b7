#!/usr/bin/env python3
"""Installs the program as a user would, and proves a spec with it, outside of the checkout.

`trial.py FOLDER SPEC` tries the packages of a folder, with an empty home and, where root runs this, as another user:
what a package needs of its builder's folders is then missing.  `trial.py --git CHECKOUT SPEC` has Cargo build and
install what was committed last, for the user who runs this.
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import venv

NOBODY = 65534


class Failure(Exception):
    """What the user is told, without a traceback."""


def main() -> None:
    """Tries the tarball and the wheel, or what Cargo installs."""
    from_git = sys.argv[1:2] == ["--git"]
    arguments = sys.argv[2 if from_git else 1 :]
    if len(arguments) != 2:
        raise Failure("usage: trial.py FOLDER SPEC, or trial.py --git CHECKOUT SPEC")
    source, spec = (pathlib.Path(argument) for argument in arguments)
    with tempfile.TemporaryDirectory(prefix="paxprove-trial-") as scratch:
        place = pathlib.Path(scratch)
        place.chmod(0o755)
        home = place / "home"
        home.mkdir(mode=0o777)
        home.chmod(0o777)
        for module in spec.parent.glob("*.pax"):
            shutil.copy(module, place)
        if from_git:
            programs = {"cargo install": built(source, place)}
        else:
            programs = {"tarball": unpacked(source, place), "wheel": installed(source, place)}
            for license_file in ("LICENSE-APACHE", "LICENSE-MIT", "LICENSE-Z3"):
                only(place, f"paxprove-*/{license_file}")
                only(place, f"venv/lib/*/site-packages/paxprove-*.dist-info/licenses/{license_file}")
        for name, program in programs.items():
            for argument in ("doctor", str(place / spec.name)):
                try_out(name, [str(program), argument], None if from_git else home)


def only(folder: pathlib.Path, pattern: str) -> pathlib.Path:
    """The one file of a folder that fits."""
    found = sorted(folder.glob(pattern))
    if len(found) != 1:
        raise Failure(f"{folder} has {len(found)} files `{pattern}`, and should have one")
    return found[0]


def unpacked(folder: pathlib.Path, place: pathlib.Path) -> pathlib.Path:
    """The program out of the tarball."""
    with tarfile.open(only(folder, "*.tar.gz")) as archive:
        archive.extractall(place, filter="data")
    return only(place, "paxprove-*/bin/paxprove")


def installed(folder: pathlib.Path, place: pathlib.Path) -> pathlib.Path:
    """The program as pip installs it."""
    environment = place / "venv"
    venv.create(environment, with_pip=True)
    package = only(folder, "*.whl").resolve()
    pip = [str(environment / "bin" / "python"), "-m", "pip", "install", "--quiet", "--no-index", str(package)]
    subprocess.run(pip, check=True)
    return environment / "bin" / "paxprove"


def built(checkout: pathlib.Path, place: pathlib.Path) -> pathlib.Path:
    """The program as Cargo installs it out of a repository."""
    source = ["--git", checkout.resolve().as_uri(), "--locked", "cli"]
    subprocess.run(["cargo", "install", "--quiet", "--root", str(place), *source], check=True, cwd=place)
    return place / "bin" / "paxprove"


def try_out(package: str, command: list[str], home: pathlib.Path | None) -> None:
    """Runs a command as somebody who has nothing but this home, or else as the user who runs this."""
    is_other = home is not None and os.geteuid() == 0
    identity = NOBODY if is_other else None
    groups: list[int] | None = [] if is_other else None
    done = subprocess.run(
        command,
        env={"HOME": str(home or pathlib.Path.home()), "PATH": os.defpath},
        cwd=home or tempfile.gettempdir(),
        capture_output=True,
        text=True,
        check=False,
        user=identity,
        group=identity,
        extra_groups=groups,
    )
    if done.returncode != 0:
        raise Failure(f"{package}: `{' '.join(command)}` ends with {done.returncode}:\n{done.stdout}{done.stderr}")
    print(f"{package}: {done.stdout.strip().splitlines()[-1]}")


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError, subprocess.CalledProcessError) as failure:
        sys.exit(f"{failure}")
