"""Writes the logs that docs/reference/logs.md measures: `logs.py KIND STEPS`."""

import itertools
import json
import sys
from collections.abc import Iterator

Line = dict[str, object]


def ring_buffer() -> Iterator[Line]:
    """For specs/classics/ring_buffer.pax with N = 8: each line has all variables."""
    buffer, written, read, last = [-1] * 8, 0, 0, -1
    for action in itertools.cycle(["Put"] * 5 + ["Take"] * 5):
        if action == "Put":
            buffer[written % 8] = written
            written += 1
        else:
            last = buffer[read % 8]
            read += 1
        slots = {"#map": list(enumerate(buffer))}
        state = {"buffer": slots, "written": written, "read": read, "last": last}
        yield {"action": action, "state": state}


def multipaxos(n_steps: int) -> Iterator[Line]:
    """For specs/multipaxos.pax with multipaxos.cfg: each step adds a message."""
    acceptors, empty = ["a1", "a2", "a3"], {"#set": list[object]()}
    ballots = list(range(1, 12_501))
    yield {"init": True, "state": {"proBallot": ballots}}
    for p in ballots[: n_steps // 8]:
        yield {"action": "Phase1a", "args": [p]}
        prepare = {"type": "1a", "bal": p, "from": p}
        for a in acceptors:
            yield {"action": "Phase1b", "args": {"a": a, "m": prepare}}
        quorum = acceptors[:2]
        promises = [{"type": "1b", "bal": p, "voted": empty, "from": a} for a in quorum]
        args = {"p": p, "Q": {"#set": quorum}, "S": {"#set": promises}}
        yield {"action": "Phase2a", "args": args}
        accept = {"type": "2a", "bal": p, "decrees": empty, "from": p}
        for a in acceptors:
            yield {"action": "Phase2b", "args": {"a": a, "m": accept}}


def main() -> None:
    kind, n_steps = sys.argv[1], int(sys.argv[2])
    logs = {
        "ring_buffer": itertools.islice(ring_buffer(), n_steps),
        "multipaxos": multipaxos(n_steps),
    }
    for line in logs[kind]:
        print(json.dumps(line))


if __name__ == "__main__":
    main()
