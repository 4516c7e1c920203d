#!/usr/bin/env python3
"""Measures `faultrig check` as users see it: CPU time and peak memory of the whole process.

    bench/whole_process.py FAULTRIG [--porcupine FOLDER] [--operations N]

FOLDER is a checkout of Porcupine that contains its test program, porcupine.test.
"""
import argparse
import json
import os
import random
import statistics
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Event = dict[str, Any]


def measure(commands: list[list[str]], runs: int, folder: Path) -> list[tuple[float, int]]:
    """The median CPU milliseconds and peak MB of each command. The commands take turns."""
    samples: list[list[tuple[float, int]]] = [[] for _ in commands]
    for _ in range(runs):
        for command, its_samples in zip(commands, samples):
            child = subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL,
                                     stderr=subprocess.DEVNULL)
            _, status, usage = os.wait4(child.pid, 0)
            if os.waitstatus_to_exitcode(status) not in (0, 1):
                raise SystemExit(f"no verdict: {' '.join(command)}")
            its_samples.append(((usage.ru_utime + usage.ru_stime) * 1000, usage.ru_maxrss // 1024))
    return [statistics.median_low(each) for each in samples]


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


def write_histories(workload: str, operations: int, folder: Path) -> list[Path]:
    """The same history in our format, and in Jepsen's EDN and JSON."""
    paths = [folder / name for name in ("history.jsonl", "history.edn", "history.json")]
    with paths[0].open("w") as ours, paths[1].open("w") as edn, paths[2].open("w") as array:
        for event in events(workload, operations):
            ours.write(json.dumps(event, separators=(",", ":")) + "\n")
            if "key" in event:
                event["value"] = [event.pop("key"), event["value"]]
            text = json.dumps(event, separators=(",", ":"))
            array.write(("[" if event["index"] == 0 else ",\n") + text)
            value = json.dumps(event["value"], separators=(" ", ""))
            value = value.replace("null", "nil").replace('["', "[:").replace('"', "")
            edn.write("{{:index {index}, :time {time}, :type :{type}, :process {process}, :f :{f}, "
                      ":value {0}}}\n".format(value, **event))
        array.write("]\n")
    return paths


def compare_formats(faultrig: str, operations: int) -> None:
    for workload in ("register", "append"):
        for count in (operations // 10, operations):
            with tempfile.TemporaryDirectory() as scratch:
                paths = write_histories(workload, count, Path(scratch))
                commands = [[faultrig, "check", path.name] for path in paths]
                results = measure(commands, 3, Path(scratch))
                for path, (cpu, memory) in zip(paths, results):
                    print(f"{workload:9}{count:10,} {path.name:14}{path.stat().st_size >> 20:4} MB"
                          f"{cpu:8.0f} ms{memory:6} MB   {cpu / results[0][0]:.2f} times the time, "
                          f"{memory / results[0][1]:.2f} times the memory of ours", flush=True)


def compare_with_porcupine(faultrig: str, folder: Path) -> None:
    logs = sorted(str(path) for path in (folder / "test_data/jepsen").glob("*.log"))
    rows = [("starting", "^$", ["--version"]),
            (f"{len(logs)} Jepsen logs", "^TestEtcdJepsen", ["check", *logs])]
    for clients in (1, 10, 50):
        for outcome in ("ok", "bad"):
            name = f"c{clients:02}-{outcome}"
            rows.append((name, f"^TestKv{clients}Clients?{outcome.title()}$",
                         ["check", f"test_data/kv/{name}.txt", "--initial", '""']))
    for name, tests, arguments in rows:
        (theirs, _), (ours, _) = measure(
            [["./porcupine.test", "-test.run", tests], [faultrig, *arguments]], 9, folder)
        print(f"{name:16} Porcupine{theirs:8.1f} ms   faultrig{ours:7.1f} ms   "
              f"{theirs / ours:.2f} times as fast", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("faultrig", type=Path)
    parser.add_argument("--porcupine", type=Path)
    parser.add_argument("--operations", type=int, default=1_000_000)
    options = parser.parse_args()
    faultrig = str(options.faultrig.absolute())
    if options.porcupine:
        compare_with_porcupine(faultrig, options.porcupine.resolve())
    if options.operations > 0:
        compare_formats(faultrig, options.operations)


if __name__ == "__main__":
    main()
