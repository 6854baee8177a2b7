"""Writes the logs that docs/measurements.md measures: `logs.py KIND STEPS`."""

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


def requests() -> Iterator[Line]:
    """For Requests.tla: each step adds a message."""
    for number in itertools.count():
        yield {"action": "Ask", "args": {"id": number}}
        yield {"action": "Answer", "args": {"id": number}}


def store() -> Iterator[Line]:
    """For the model of the Multi-Paxos store: nine steps fill a slot, as in a run."""
    nodes = ["n0", "n1", "n2"]
    yield {"action": "Prepare", "args": {"p": "n0", "b": 0}}
    prepare = {"type": "prepare", "bal": 0, "base": 0}
    for a in nodes:
        yield {"action": "Promise", "args": {"a": a, "m": prepare}}
    for slot in itertools.count(1):
        value = f"put key{slot}"
        yield {"action": "Propose", "args": {"p": "n0", "v": value}}
        accept = {"type": "accept", "from": "n0", "bal": 0, "slot": slot, "val": value}
        for a in nodes:
            yield {"action": "Vote", "args": {"a": a, "m": accept}}
        yield {"action": "Decide", "args": {"p": "n0"}}
        for q in nodes[1:]:
            yield {"action": "Tell", "args": {"p": "n0", "q": q, "s": slot}}
            yield {"action": "Learn", "args": {"p": q}}


def main() -> None:
    kind, n_steps = sys.argv[1], int(sys.argv[2])
    logs = {
        "ring_buffer": itertools.islice(ring_buffer(), n_steps),
        "multipaxos": multipaxos(n_steps),
        "requests": itertools.islice(requests(), n_steps),
        "store": itertools.islice(store(), n_steps),
    }
    for line in logs[kind]:
        print(json.dumps(line))


if __name__ == "__main__":
    main()
