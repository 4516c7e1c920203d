"""Recognizes requests whose jobs a Procrastinate worker has left in the state `doing`."""

import json
import re
from pathlib import Path

# The traceback follows the task's name, before the next message of the log.
UNSAVED_STATUS = re.compile(
    r"name='process job tasks\.ship\[(\d+)\]'(?:(?!\n(?:INFO|WARNING|ERROR):).)*?"
    r"in _persist_job_status",
    re.DOTALL,
)
STARTED_JOB = re.compile(r"Starting job tasks\.ship\[(\d+)\]\(number=(\d+)\)")


def missing_requests(history: Path) -> set[int]:
    acknowledged: set[int] = set()
    shown: set[int] = set()
    for line in history.read_text().splitlines():
        event = json.loads(line)
        if event["type"] == "ok" and event["f"] == "add":
            acknowledged.add(event["value"])
        elif event["type"] == "ok" and event["f"] == "read":
            shown = set(event["value"])
    return acknowledged - shown


def lacks_only_stranded_jobs(run: Path) -> bool:
    """Whether requests are missing, and a worker failed to store the status of each one's job."""
    stranded: set[int] = set()
    for log in run.glob("nodes/worker-*/log.txt"):
        text = log.read_text(errors="replace")
        jobs = set(UNSAVED_STATUS.findall(text))
        stranded.update(int(number) for job, number in STARTED_JOB.findall(text) if job in jobs)
    history = run / "history.jsonl"
    if not stranded or not history.exists():
        return False
    missing = missing_requests(history)
    return bool(missing) and missing <= stranded
