"""Two-phase commit over a simulated network that delivers every message twice.

Each node logs its steps for `paxprove conform`, in the terms of
specs/classics/two_phase_commit.pax. See docs/validating-traces.md.
"""

import argparse
import json
from collections import deque
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import TextIO

COORDINATOR = "coordinator"
PARTICIPANTS = ("p1", "p2", "p3")


@dataclass(frozen=True)
class Message:
    """A message, with the Lamport clock of its sender."""

    kind: str
    sender: str
    receiver: str
    clock: int


class Node:
    """A process with a Lamport clock and a log."""

    def __init__(self, name: str, network: deque[Message], log: TextIO) -> None:
        self.name = name
        self.network = network
        self.log = log
        self.clock = 0

    def record(self, action: str, **facts: object) -> None:
        """Logs a step. Call it before sending the messages of that step."""
        self.clock += 1
        line = {"clock": self.clock, "action": action, **facts}
        print(json.dumps(line), file=self.log, flush=True)

    def send(self, kind: str, receiver: str) -> None:
        message = Message(kind, self.name, receiver, self.clock)
        self.network.extend([message, message])

    def deliver(self, message: Message) -> None:
        self.clock = max(self.clock, message.clock)
        self.handle(message)

    def handle(self, message: Message) -> None:
        raise NotImplementedError


class Coordinator(Node):
    """Commits when all participants are prepared, and aborts on a timeout."""

    def __init__(self, network: deque[Message], log: TextIO, *, has_bug: bool) -> None:
        super().__init__(COORDINATOR, network, log)
        self.has_bug = has_bug
        self.phase = "collecting"
        self.votes: list[str] = []

    def handle(self, message: Message) -> None:
        if self.phase == "collecting":
            self.count_vote(message.sender)
            self.commit_if_ready()

    def count_vote(self, voter: str) -> None:
        self.votes.append(voter)
        self.record("HearPrepared", args={"p": voter})

    def is_ready(self) -> bool:
        # The planted bug counts votes, and not voters.
        n_prepared = len(self.votes) if self.has_bug else len(set(self.votes))
        return n_prepared >= len(PARTICIPANTS)

    def commit_if_ready(self) -> None:
        if self.is_ready():
            self.decide("Commit", "committed")

    def time_out(self) -> None:
        if self.phase == "collecting":
            self.decide("Abort", "aborted")

    def decide(self, kind: str, phase: str) -> None:
        self.phase = phase
        self.record(f"Decide{kind}", state={"phase": self.phase})
        for participant in PARTICIPANTS:
            self.send(kind, participant)


class Participant(Node):
    """Votes once, and follows the coordinator's decision."""

    state = "working"

    def vote(self, *, can_commit: bool) -> None:
        if can_commit:
            self.enter("Prepare", "prepared")
            self.send("Prepared", COORDINATOR)
        else:
            self.enter("Refuse", "aborted")

    def handle(self, message: Message) -> None:
        if self.state in ("working", "prepared"):
            outcome = "committed" if message.kind == "Commit" else "aborted"
            self.enter(f"Hear{message.kind}", outcome)

    def enter(self, action: str, state: str) -> None:
        self.state = state
        update = {"var": "state", "path": [self.name], "op": "set", "value": state}
        self.record(action, args={"p": self.name}, updates=[update])


def run(folder: Path, refusing: list[str], *, has_bug: bool) -> None:
    """Runs one transaction, and writes a log for each node into the folder."""
    folder.mkdir(parents=True, exist_ok=True)
    network: deque[Message] = deque()
    with ExitStack() as files:

        def open_log(name: str) -> TextIO:
            path = folder / f"{name}.ndjson"
            return files.enter_context(path.open("w", encoding="utf-8"))

        coordinator = Coordinator(network, open_log(COORDINATOR), has_bug=has_bug)
        participants = [Participant(p, network, open_log(p)) for p in PARTICIPANTS]
        nodes = {node.name: node for node in [coordinator, *participants]}
        for participant in participants:
            participant.vote(can_commit=participant.name not in refusing)
        while network or coordinator.phase == "collecting":
            if network:
                message = network.popleft()
                nodes[message.receiver].deliver(message)
            else:
                coordinator.time_out()
    print(", ".join(f"{node.name} {node.state}" for node in participants))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="where to write the logs")
    parser.add_argument("--bug", action="store_true", help="plant a bug")
    parser.add_argument(
        "--refuse",
        action="append",
        default=[],
        choices=PARTICIPANTS,
        help="a participant that cannot commit",
    )
    options = parser.parse_args()
    run(options.folder, options.refuse, has_bug=options.bug)


if __name__ == "__main__":
    main()
