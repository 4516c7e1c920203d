"""Generates the large histories that whole_process.py checks. The same size gives the same file."""
import json
import random
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Event = dict[str, Any]


def events(workload: str, operations: int) -> Iterator[Event]:
    """A valid history of ten clients. Each operation takes effect when it completes."""
    rng = random.Random(1)
    registers: dict[int, int] = {}
    lists: dict[int, list[int]] = {}
    in_flight: dict[int, Event] = {}
    for index in range(2 * operations):
        process = rng.randrange(10)
        event = in_flight.pop(process, None)
        if event is None:
            event = {"type": "invoke", "process": process}
            if workload == "append":
                keys = [index // 60 + rng.randrange(8) for _ in range(rng.randint(1, 4))]
                event.update(f="txn", value=[
                    rng.choice([["r", key, None], ["append", key, 4 * index + step]])
                    for step, key in enumerate(keys)])
            else:
                f, value = rng.choice([("read", None), ("write", rng.randrange(5)),
                                       ("cas", [rng.randrange(5), rng.randrange(5)])])
                event.update(f=f, key=rng.randrange(100), value=value)
            in_flight[process] = event
        else:
            event = dict(event, type="ok")
            if event["f"] == "txn":
                event["value"] = [list(step) for step in event["value"]]
                for step in event["value"]:
                    if step[0] == "r":
                        step[2] = list(lists.get(step[1], []))
                    else:
                        lists.setdefault(step[1], []).append(step[2])
            elif event["f"] == "read":
                event["value"] = registers.get(event["key"])
            elif event["f"] == "write":
                registers[event["key"]] = event["value"]
            elif registers.get(event["key"]) == event["value"][0]:
                registers[event["key"]] = event["value"][1]
            else:
                event["type"] = "fail"
        yield {"index": index, "time": index * 10_000, **event}


def edn_line(event: Event, extra_fields: str = "") -> str:
    value = json.dumps(event["value"], separators=(" ", ""))
    value = value.replace("null", "nil").replace('["', "[:").replace('"', "")
    return ("{{:index {index}, :time {time}, :type :{type}, :process {process}, :f :{f}, "
            ":value {0}{1}}}\n".format(value, extra_fields, **event))


def line_of(event: Event, form: str) -> str:
    """An event in our JSON lines, in Jepsen's JSON or EDN, or in EDN with fields to be skipped."""
    if form != "jsonl" and "key" in event:
        event = dict(event)
        event["value"] = [event.pop("key"), event["value"]]
    if form == "edn":
        return edn_line(event)
    if form == "extra.edn":
        time, node = event["time"], event["process"] % 5 + 1
        return edn_line(event, f', :node "n{node}", :op-timing [{time} {time + 900}]')
    text = json.dumps(event, separators=(",", ":"))
    if form == "json":
        return ("[" if event["index"] == 0 else ",\n") + text
    return text + "\n"


def write_history(workload: str, operations: int, form: str, path: Path) -> None:
    with path.open("w") as file:
        file.writelines(line_of(event, form) for event in events(workload, operations))
        if form == "json":
            file.write("]\n")


def write_sessions(transactions: int, path: Path) -> None:
    """A serial history in Plume's format: 100 sessions, and eight steps in each transaction."""
    rng = random.Random(1)
    values = [0] * max(transactions // 10, 8)
    sessions: list[list[str]] = [[] for _ in range(100)]
    for transaction in range(transactions):
        session = rng.randrange(len(sessions))
        for key in rng.sample(range(len(values)), 8):
            is_write = rng.random() < 0.5
            values[key] += is_write
            sessions[session].append(
                f"{'w' if is_write else 'r'}({key},{values[key]},{session},{transaction})\n")
    with path.open("w") as file:
        for lines in sessions:
            file.writelines(lines)
