"""Tells whether a run is invalid only because reads saw commits that a crash then undid."""

import json
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

Event = dict[str, Any]


def only_reads(event: Event) -> bool:
    if event["f"] == "txn":
        return all(step[0] == "r" for step in event["value"])
    return bool(event["f"] == "read")


def without_suspect_reads(events: list[Event]) -> list[Event]:
    """Fails each read that ended while an update was under way whose outcome stayed unknown."""
    invoked: dict[Any, int] = {}
    suspects: set[int] = set()
    for index, event in enumerate(events):
        if event["type"] == "invoke":
            invoked[event["process"]] = index
        elif event["type"] == "info" and event["process"] in invoked:  # A fault has no invocation.
            start = invoked[event["process"]]
            suspects.update([] if only_reads(events[start]) else range(start, index))
    return [
        event | {"type": "fail", "value": None}
        if index in suspects and event["type"] == "ok" and only_reads(event)
        else event
        for index, event in enumerate(events)
    ]


def is_explained_by_unsynced_reads(faultrig: Path, run: Path) -> bool:
    if not (run / "history.jsonl").exists():
        return False
    events = [json.loads(line) for line in (run / "history.jsonl").read_text().splitlines()]
    with tempfile.TemporaryDirectory() as folder:
        for file in run.iterdir():
            if file.is_file():
                shutil.copy(file, folder)
        lines = [json.dumps(event) + "\n" for event in without_suspect_reads(events)]
        Path(folder, "history.jsonl").write_text("".join(lines))
        return subprocess.run([faultrig, "check", folder], capture_output=True).returncode == 0
