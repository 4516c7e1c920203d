"""The table of results, in which known bugs are counted apart from other invalid runs."""

import os
from collections import Counter
from pathlib import Path

from catalog import KnownBug
from outcomes import Finding, Outcome

COLUMNS = ["runs", "in searches", "valid", "unknown", "known bugs", "invalid"]


def unexplained(outcome: Outcome, bugs: list[KnownBug]) -> list[Finding]:
    return [
        finding
        for finding in outcome.findings
        if not any(bug.matches(outcome.system, finding) for bug in bugs)
    ]


def count(outcomes: list[Outcome], bugs: list[KnownBug]) -> Counter[str]:
    total: Counter[str] = Counter()
    for outcome in outcomes:
        # A search does not say which findings shared a run, so known bugs get only the remainder.
        others = sum(finding.runs for finding in unexplained(outcome, bugs))
        invalid = min(outcome.invalid, others) if outcome.findings else outcome.invalid
        total["runs"] += outcome.runs
        total["in searches"] += outcome.runs if outcome.is_search else 0
        total["valid"] += outcome.valid
        total["unknown"] += sum(outcome.unknown.values())
        total["known bugs"] += outcome.invalid - invalid
        total["invalid"] += invalid
    return total


def has_alarm(outcomes: list[Outcome], bugs: list[KnownBug]) -> bool:
    """A search can also have a finding from a run that it does not count, such as a control."""
    return count(outcomes, bugs)["invalid"] > 0 or any(unexplained(one, bugs) for one in outcomes)


def section(title: str, lines: list[str]) -> list[str]:
    return ["", title, *(f"  {line}" for line in lines)] if lines else []


def table(results: dict[str, list[Outcome]], bugs: list[KnownBug]) -> list[str]:
    rows = {name: count(outcomes, bugs) for name, outcomes in results.items()}
    rows["total"] = sum(rows.values(), Counter())
    return [f"{'system':<14}" + "".join(f"{title:>13}" for title in COLUMNS)] + [
        f"{name:<14}" + "".join(f"{row[title]:>13}" for title in COLUMNS)
        for name, row in rows.items()
    ]


def causes_of_unknown(outcomes: list[Outcome]) -> list[str]:
    causes: dict[str, Counter[str]] = {}
    for outcome in outcomes:
        for cause, runs in outcome.unknown.items():
            causes.setdefault(cause, Counter())[outcome.system] += runs
    return [
        f"{systems.total():>4}  {cause} "
        f"({', '.join(f'{name} {runs}' for name, runs in systems.most_common())})"
        for cause, systems in sorted(causes.items(), key=lambda item: -item[1].total())
    ]


def summary(
    results: dict[str, list[Outcome]], bugs: list[KnownBug], broken: dict[str, str], output: Path
) -> str:
    """`results` and `broken`, which says why a system was given up, are by system."""
    outcomes = [outcome for some in results.values() for outcome in some]

    def path(outcome: Outcome, below: str) -> str:
        return os.path.relpath(output / outcome.folder / below)

    known = []
    for bug in bugs:
        folders = {
            path(outcome, finding.folder)
            for outcome in outcomes
            for finding in outcome.findings
            if bug.matches(outcome.system, finding)
        }
        if folders:
            known += [f"{', '.join(bug.systems)}: {bug.symptom} {bug.evidence}"]
            known += [f"  {folder}" for folder in sorted(folders)]
    alarms = [
        f"{path(outcome, finding.folder)}: {finding.checker}: {finding.reason:.200}"
        for outcome in outcomes
        for finding in unexplained(outcome, bugs)
    ]
    errors = [f"{path(one, 'output.txt')}: {one.error}" for one in outcomes if one.error]
    total = count(outcomes, bugs)
    return "\n".join([
        *table(results, bugs),
        *section("Causes of unknown runs:", causes_of_unknown(outcomes)),
        *section("Known bugs:", known),
        *section("Findings that match no known bug:", alarms),
        *section("Errors:", errors),
        *section("Systems that were not measured in full:",
                 [f"{name}: {reason}" for name, reason in broken.items()]),
        "",
        f"Of {total['runs']} runs, {total['invalid']} were invalid without a known bug, "
        f"and {total['unknown'] / max(total['runs'], 1):.1%} were unknown.",
    ])
