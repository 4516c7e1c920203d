"""Recognizes requests whose jobs a Procrastinate worker has left in the state `doing`."""

import json
import re
from pathlib import Path

# The traceback follows the task's name, before the next message of the log.
UNSAVED_RETRY = re.compile(
    r"name='process job tasks\.ship\[(\d+)\]'(?:(?!\n(?:INFO|WARNING|ERROR):).)*?"
    r"in retry_job\b",
    re.DOTALL,
)
STARTED_JOB = re.compile(r"Starting job tasks\.ship\[(\d+)\]\(number=(\d+)\)")
SUCCESS = re.compile(r"\(number=(\d+)\) ended with status: Success")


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
    """Whether requests are missing, and each one's worker still runs but did not save its retry."""
    stranded: set[int] = set()
    succeeded: set[int] = set()
    for log in run.glob("nodes/worker-*/log.txt"):
        text = log.read_text(errors="replace")
        succeeded.update(map(int, SUCCESS.findall(text)))
        text = text.rpartition("Starting worker")[2]  # A restart frees the earlier jobs.
        jobs = set(UNSAVED_RETRY.findall(text))
        stranded.update(int(number) for job, number in STARTED_JOB.findall(text) if job in jobs)
    stranded -= succeeded
    history = run / "history.jsonl"
    if not stranded or not history.exists():
        return False
    missing = missing_requests(history)
    return bool(missing) and missing <= stranded
