"""What came of a step, which is a single run or a search, and the journal that stores it."""

import dataclasses
import fcntl
import json
import os
import shutil
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

VERDICT_CODES = (0, 1, 2)  # faultrig's exit codes for valid, invalid and unknown.


@dataclass(frozen=True)
class Finding:
    """One reason why a checker called runs invalid."""

    checker: str
    reason: str
    folder: str  # Of one such run, relative to the step's folder.
    runs: int = 1
    is_from_unsynced_reads: bool = False
    has_uncommitted_transaction: bool = False
    lacks_only_stranded_jobs: bool = False


@dataclass
class Outcome:
    system: str
    fingerprint: str
    is_search: bool
    folder: str  # Relative to the output folder.
    valid: int = 0
    invalid: int = 0
    unknown: dict[str, int] = field(default_factory=dict)  # By cause.
    findings: list[Finding] = field(default_factory=list)
    error: str = ""  # Why faultrig gave no verdict. That counts as one unknown run.

    @property
    def runs(self) -> int:
        return self.valid + self.invalid + sum(self.unknown.values())


def read_json(path: Path) -> Any:
    return json.loads(path.read_text())


def cause_of_unknown(verdict: dict[str, Any]) -> str:
    for checker in verdict["checkers"]:
        if checker["validity"] == "unknown":
            return f"{checker['name']}: {checker.get('why_unknown', {}).get('cause', 'undecided')}"
    return "not stated"


def read_run(outcome: Outcome, step: Path) -> None:
    run = (step / "latest").resolve(strict=True)
    verdict = read_json(run / "verdict.json")
    if verdict["validity"] == "valid":
        outcome.valid = 1
    elif verdict["validity"] == "invalid":
        outcome.invalid = 1
        outcome.findings = [
            Finding(checker["name"], reason, run.name)
            for checker in verdict["checkers"]
            if checker["validity"] == "invalid"
            for reason in checker["reasons"] or [""]
        ]
    else:
        outcome.unknown = {cause_of_unknown(verdict): 1}


def causes_in_search(search: Path, summary: dict[str, Any]) -> dict[str, int]:
    """The summary names an example of each cause."""
    causes: Counter[str] = Counter()
    for entry in summary.get("unknown_causes", []):  # Older releases do not list them.
        verdict = search / entry["folder"] / "verdict.json"
        if verdict.exists():
            causes[cause_of_unknown(read_json(verdict))] += entry["runs"]
    for finding in summary["unconfirmed"]:
        causes[f"unconfirmed: {finding['name']}"] += finding["runs"]
    causes["not stated"] += summary["unknown"]
    # One run can have several unconfirmed findings, and the summary's total is what counts.
    left, counted = summary["unknown"], {}
    for cause, count in causes.items():
        if left > 0:
            counted[cause] = min(count, left)
            left -= counted[cause]
    return counted


def read_search(outcome: Outcome, step: Path) -> None:
    search = (step / "searches/latest").resolve(strict=True)
    summary = read_json(search / "findings.json")
    outcome.valid, outcome.invalid = summary["valid"], summary["invalid"]
    outcome.findings = [
        Finding(entry["check"], reason, f"searches/{search.name}/{entry['folder']}", entry["runs"])
        for entry in summary["findings"]
        for reason in entry["reasons"] or [entry["name"]]
    ]
    outcome.unknown = causes_in_search(search, summary)


def read_outcome(outcome: Outcome, step: Path, exit_code: int) -> None:
    """Fills in the outcome from the folder of a step that has ended."""
    try:
        if outcome.is_search:  # It may have made runs before an error.
            read_search(outcome, step)
        elif exit_code in VERDICT_CODES:
            read_run(outcome, step)
    except (OSError, ValueError, KeyError) as error:
        outcome.error = f"its result cannot be read: {error}"
    if exit_code not in VERDICT_CODES:
        outcome.error = f"faultrig exited with {exit_code}"
    elif outcome.runs == 0 and not outcome.error:
        outcome.error = "the search finished no run"
    if outcome.error:
        outcome.unknown["an error of faultrig or the setup"] = 1


def delete_valid_runs(step: Path) -> None:
    """A search keeps valid runs as examples of its warnings and tracebacks."""
    for verdict in list(step.glob("searches/[0-9]*/*/[0-9]*/verdict.json")):
        if read_json(verdict)["validity"] == "valid":
            shutil.rmtree(verdict.parent, ignore_errors=True)


class Journal:
    """A file with a line for each step that has ended. Only one process can write to it."""

    def __init__(self, path: Path, is_read_only: bool) -> None:
        self.file = path.open("a+b")
        if not is_read_only:
            fcntl.flock(self.file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        self.file.seek(0)
        text = self.file.read()
        whole_lines = text[:text.rfind(b"\n") + 1]  # A crash may have torn the last one.
        if not is_read_only:
            self.file.truncate(len(whole_lines))
        self.outcomes: list[Outcome] = []
        for row in map(json.loads, whole_lines.splitlines()):
            row["findings"] = [Finding(**finding) for finding in row["findings"]]
            self.outcomes.append(Outcome(**row))

    def add(self, outcome: Outcome) -> None:
        self.file.write(json.dumps(dataclasses.asdict(outcome)).encode() + b"\n")
        self.file.flush()
        os.fsync(self.file.fileno())
        self.outcomes.append(outcome)
