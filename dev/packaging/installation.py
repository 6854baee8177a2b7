"""An installed program under trial, and how to run it."""

import dataclasses
import pathlib
import subprocess
import urllib.parse

# Only a command that hangs takes this long.
TIMEOUT_SECONDS = 600


class Failure(Exception):
    """What the user is told, without a traceback."""


@dataclasses.dataclass(frozen=True)
class Installation:
    """A program with its working folder, its whole environment and its user."""

    program: pathlib.Path
    folder: pathlib.Path
    environment: dict[str, str]
    user: int | None = None
    uses_wine: bool = False

    def start(self, *arguments: str, errors: int | None = None) -> subprocess.Popen[bytes]:
        """Starts the program, with pipes for its input and output."""
        return subprocess.Popen(
            [*(["wine"] if self.uses_wine else []), str(self.program), *arguments],
            env=self.environment,
            cwd=self.folder,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=errors,
            user=self.user,
            group=self.user,
            extra_groups=None if self.user is None else [],
        )

    def run(self, *arguments: str, code: int = 0, prints: str = "") -> str:
        """The last line that contains `prints`, of a command that must print it and end with `code`."""
        with self.start(*arguments, errors=subprocess.STDOUT) as process:
            try:
                output = process.communicate(timeout=TIMEOUT_SECONDS)[0].decode(errors="replace")
            finally:
                process.kill()

        lines = [line for line in output.strip().split("\n") if prints in line]
        if process.returncode != code or not lines:
            raise Failure(
                f"`{self.program} {' '.join(arguments)}` should print `{prints}` and end with {code}; "
                f"it ends with {process.returncode}:\n{output}"
            )
        return lines[-1]

    def write(self, name: str, text: str) -> None:
        """Writes a file with the line endings of the program's system."""
        (self.folder / name).write_text(text, encoding="utf-8", newline="\r\n" if self.uses_wine else None)

    def path(self, name: str) -> str:
        """The absolute path of a file, as the program sees it."""
        path = self.folder / name
        return str(pathlib.PureWindowsPath(f"Z:{path}") if self.uses_wine else path)

    def uri(self, name: str) -> str:
        """The URI of a file, as the program sees it."""
        path = self.folder / name
        return f"file:///Z:{urllib.parse.quote(str(path))}" if self.uses_wine else path.as_uri()
