"""Replays test cases from the specification against two_phase_commit.py.

`paxprove model-check --tests` writes the test cases. See docs/validating-traces.md.
"""

import argparse
import io
import json
import sys
from collections import deque
from pathlib import Path
from typing import Any

from two_phase_commit import (
    COORDINATOR,
    PARTICIPANTS,
    Coordinator,
    Message,
    Participant,
)

State = dict[str, Any]


class Cluster:
    """The nodes of the program. The test case takes the place of the network."""

    def __init__(self, *, has_bug: bool) -> None:
        network: deque[Message] = deque()
        log = io.StringIO()
        self.coordinator = Coordinator(network, log, has_bug=has_bug)
        self.participants = {p: Participant(p, network, log) for p in PARTICIPANTS}

    def perform(self, action: str, args: dict[str, str]) -> None:
        """Calls the code that implements an action of the specification."""
        if action == "HearPrepared":
            self.coordinator.count_vote(args["p"])
        elif action == "DecideCommit":
            self.coordinator.commit_if_ready()
        elif action == "DecideAbort":
            self.coordinator.time_out()
        elif action in ("Prepare", "Refuse"):
            self.participants[args["p"]].vote(can_commit=action == "Prepare")
        elif action in ("HearCommit", "HearAbort"):
            message = Message(action.removeprefix("Hear"), COORDINATOR, args["p"], 0)
            self.participants[args["p"]].deliver(message)
        else:
            raise ValueError(f"unknown action {action}")

    def observe(self) -> State:
        return {
            "phase": self.coordinator.phase,
            "state": {name: node.state for name, node in self.participants.items()},
            "is_ready": self.coordinator.is_ready(),
        }


def expect(state: State) -> State:
    """The observation that a state of the specification calls for."""
    return {
        "phase": state["phase"],
        "state": dict(state["state"]["#map"]),
        "is_ready": set(state["yes"]["#set"]) == set(PARTICIPANTS),
    }


def replay(test: Path, *, has_bug: bool) -> str | None:
    """Runs one test case, and returns the first difference, if there is one."""
    cluster = Cluster(has_bug=has_bug)
    states: list[State] = json.loads(test.read_text(encoding="utf-8"))["states"]
    steps: list[str] = []
    for state in states[1:]:
        cluster.perform(state["mbt::action"], state["mbt::args"])
        steps.append(state["#meta"]["action"])

        actual = cluster.observe()
        for name, expected in expect(state).items():
            if actual[name] != expected:
                difference = f"{name} is {actual[name]}, but should be {expected}"
                return "\n  ".join([f"{test}: {difference}, after", *steps])
    return None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tests", type=Path, nargs="+", help="the test cases")
    parser.add_argument("--bug", action="store_true", help="plant a bug")
    options = parser.parse_args()

    results = [replay(test, has_bug=options.bug) for test in options.tests]
    failures = [result for result in results if result is not None]
    if failures:
        print(min(failures, key=len))
    print(f"{len(failures)} of {len(results)} test cases fail")
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    main()
