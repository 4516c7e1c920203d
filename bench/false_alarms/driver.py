"""Runs faultrig on correct systems, and counts the valid, unknown and invalid runs.

Each system gets single runs with the default faults, and searches. The same command resumes after
an interruption. The exit code is 1 if a finding matches no known bug, and otherwise 3 if a system
could not be built or a run ended with an error.
"""

import argparse
import math
import os
import random
import shutil
import signal
import subprocess
import sys
import time
from dataclasses import dataclass, replace
from pathlib import Path

from catalog import SOURCES, BuildError, System, build, build_times, fingerprint
from catalog import read_known_bugs, read_systems
from outcomes import Journal, Outcome, delete_valid_runs, read_outcome
from procrastinate_logs import lacks_only_stranded_jobs
from summary import has_alarm, summary
from unsynced_reads import is_explained_by_unsynced_reads
from zookeeper_logs import has_uncommitted_transaction

RUNS_PER_ROUND = 36  # For each system. A search needs this many to try most families of faults.
RUNS_PER_SINGLE_RUN = 6
MAX_ERRORS_IN_A_ROW = 3
POLL_SECONDS = 0.05


class ProgramChanged(Exception):
    """faultrig was rebuilt during the measurement."""


@dataclass(frozen=True)
class Step:
    """A single run or a search that is under way."""

    system: System
    outcome: Outcome
    process: "subprocess.Popen[bytes]"


class Measurement:
    def __init__(self, systems: list[System], options: argparse.Namespace, journal: Journal):
        self.systems, self.options, self.journal = systems, options, journal
        self.build_times = build_times(options.faultrig)
        self.fingerprints = {one.name: fingerprint(one, options.faultrig) for one in systems}
        self.targets: dict[str, str] = {}
        self.broken: dict[str, str] = {}  # Why a system was given up.
        self.errors_in_a_row = {system.name: 0 for system in systems}
        self.steps: list[Step] = []

    def outcomes(self, system: System) -> list[Outcome]:
        wanted = (system.name, self.fingerprints[system.name])
        return [one for one in self.journal.outcomes if (one.system, one.fingerprint) == wanted]

    def runs(self, system: System, is_search: bool) -> int:
        return sum(one.runs for one in self.outcomes(system) if one.is_search == is_search)

    def start(self, system: System, search_runs: int = 0) -> None:
        seed = random.randrange(1, 10**9)
        folder = f"runs/{system.name}/{'search' if search_runs else 'run'}-{seed}"
        step = self.options.output / folder
        step.mkdir(parents=True)
        flags = ["--seed", str(seed)]
        if search_runs:
            seeds = f"{seed}..{seed + search_runs - 1}"
            flags = ["--search", "--seeds", seeds, "--budget", self.options.budget]
        # If this process is killed, the kernel ends faultrig. Ctrl-C reaches it only through
        # stop(), so that a run that was cut short is never taken for one that has ended.
        command = ["setpriv", "--pdeathsig", "TERM", str(self.options.faultrig), "run"]
        command += [self.targets[system.name], *system.flags, *flags, "--runs", str(step)]
        with (step / "output.txt").open("w") as log:
            process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )
        outcome = Outcome(system.name, self.fingerprints[system.name], search_runs > 0, folder)
        self.steps.append(Step(system, outcome, process))

    def record(self, step: Step) -> None:
        outcome, name = step.outcome, step.system.name
        folder = self.options.output / outcome.folder
        read_outcome(outcome, folder, step.process.returncode)
        self.journal.add(outcome)
        if outcome.valid == outcome.runs and not outcome.findings:
            shutil.rmtree(folder, ignore_errors=True)
        elif outcome.is_search:
            delete_valid_runs(folder)
        self.errors_in_a_row[name] = self.errors_in_a_row[name] + 1 if outcome.error else 0
        if self.errors_in_a_row[name] >= MAX_ERRORS_IN_A_ROW:
            self.broken[name] = f"{MAX_ERRORS_IN_A_ROW} errors in a row"
        done = sum(one.runs for system in self.systems for one in self.outcomes(system))
        counts = f"{outcome.valid} valid, {sum(outcome.unknown.values())} unknown"
        result = outcome.error or f"{counts}, {outcome.invalid} invalid"
        print(f"{done:>5} of {self.options.runs}  {outcome.folder}: {result}", file=sys.stderr)

    def wait_for_a_step(self) -> None:
        while not (ended := [step for step in self.steps if step.process.poll() is not None]):
            time.sleep(POLL_SECONDS)
        if build_times(self.options.faultrig) != self.build_times:
            raise ProgramChanged(f"{self.options.faultrig} has changed")
        for step in ended:
            self.steps.remove(step)
            self.record(step)

    def stop(self) -> None:
        for step in self.steps:
            step.process.terminate()
        for step in self.steps:
            step.process.wait()
            shutil.rmtree(self.options.output / step.outcome.folder, ignore_errors=True)

    def make_single_runs(self, goal: int) -> None:
        """The systems take turns, and those that an interruption left behind come first."""
        missing = {one.name: goal - self.runs(one, is_search=False) for one in self.systems}
        for level in range(goal, 0, -1):
            for system in [one for one in self.systems if missing[one.name] >= level]:
                room = max(self.options.jobs - system.weight, 0)
                while sum(step.system.weight for step in self.steps) > room:
                    self.wait_for_a_step()
                if system.name not in self.broken:
                    self.start(system)
        while self.steps:
            self.wait_for_a_step()

    def make_searches(self, goal: int) -> None:
        """A search adds runs only while the host has room, so a second one just fills its waits."""
        while True:
            excluded = {*self.broken, *(step.system.name for step in self.steps)}
            due = [
                (system, left)
                for system in self.systems
                if system.name not in excluded
                and (left := goal - self.runs(system, is_search=True)) > 0
            ]
            if due and len(self.steps) < self.options.searches:
                self.start(*max(due, key=lambda pair: pair[1]))
            elif self.steps:
                self.wait_for_a_step()
            else:
                return

    def run(self) -> None:
        for system in self.systems:
            try:
                self.targets[system.name] = build(system, self.options.output)
            except BuildError as error:
                self.broken[system.name] = str(error)
                print(f"{system.name} {error}", file=sys.stderr)
        share = math.ceil(self.options.runs / len(self.systems))
        rounds = math.ceil(share / RUNS_PER_ROUND)
        for number in range(1, rounds + 1):
            goal = share * number // rounds
            singles = math.ceil(goal / RUNS_PER_SINGLE_RUN)
            self.make_single_runs(singles)
            self.make_searches(goal - singles)


def note_unsynced_reads(outcome: Outcome, options: argparse.Namespace) -> None:
    step = options.output / outcome.folder
    explained = {
        folder
        for folder in {finding.folder for finding in outcome.findings}
        if is_explained_by_unsynced_reads(options.faultrig, step / folder)
    }
    outcome.findings = [
        replace(one, is_from_unsynced_reads=one.folder in explained) for one in outcome.findings
    ]


def note_uncommitted_transactions(outcome: Outcome, options: argparse.Namespace) -> None:
    step = options.output / outcome.folder
    outcome.findings = [
        replace(one, has_uncommitted_transaction=has_uncommitted_transaction(step / one.folder))
        for one in outcome.findings
    ]


def note_stranded_jobs(outcome: Outcome, options: argparse.Namespace) -> None:
    step = options.output / outcome.folder
    outcome.findings = [
        replace(one, lacks_only_stranded_jobs=lacks_only_stranded_jobs(step / one.folder))
        for one in outcome.findings
    ]


def positive(text: str) -> int:
    if int(text) <= 0:
        raise argparse.ArgumentTypeError("must be positive")
    return int(text)


def parse_options() -> tuple[argparse.Namespace, list[System]]:
    parser = argparse.ArgumentParser(
        prog="./dev false-alarms",
        description=__doc__,
        formatter_class=argparse.ArgumentDefaultsHelpFormatter,
        allow_abbrev=False,
    )
    cores = len(os.sched_getaffinity(0))
    add = parser.add_argument
    add("--faultrig", default="build/dev/bin/faultrig", help="the program to measure")
    add("--system", action="append", metavar="NAME", help="measure only this one; may be repeated")
    add("--runs", type=positive, default=1000, help="runs of all systems together, at least")
    add("--budget", metavar="TIME", default="6m", help="time limit for each search")
    add("--jobs", type=positive, default=3 * cores, help="small single runs at the same time")
    add("--searches", type=positive, default=2, help="searches at the same time")
    add("--output", type=Path, default="build/false_alarms", help="folder for builds and results")
    add("--report", action="store_true", help="print the results so far, and run nothing")
    add("--catalog", type=Path, default=SOURCES, help="folder with systems.toml")
    options = parser.parse_args()
    program = shutil.which(options.faultrig)
    if program is None:
        parser.error(f"{options.faultrig} is not a program; run ./dev build, or pass --faultrig")
    options.faultrig = Path(program).resolve()
    options.output = options.output.resolve()
    systems = read_systems(options.catalog)
    names = [system.name for system in systems]
    for name in set(options.system or []) - set(names):
        parser.error(f"there is no system {name}; choose from {', '.join(sorted(names))}")
    return options, [system for system in systems if system.name in (options.system or names)]


def main() -> int:
    options, systems = parse_options()
    bugs = read_known_bugs(options.catalog)
    options.output.mkdir(parents=True, exist_ok=True)
    try:
        journal = Journal(options.output / "journal.jsonl", is_read_only=options.report)
    except BlockingIOError:
        print(f"./dev false-alarms: another measurement uses {options.output}", file=sys.stderr)
        return 3
    measurement = Measurement(systems, options, journal)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    was_stopped = False
    try:
        if not options.report:
            measurement.run()
    except KeyboardInterrupt:
        was_stopped = True
        print("\nStopping. The same command will resume.", file=sys.stderr)
    except ProgramChanged as error:
        measurement.broken["all"] = str(error)
    finally:
        measurement.stop()
    results = {system.name: measurement.outcomes(system) for system in systems}
    for name in {name for bug in bugs if bug.needs_unsynced_reads for name in bug.systems}:
        for outcome in results.get(name, []):
            note_unsynced_reads(outcome, options)
    for outcome in results.get("zookeeper", []):
        note_uncommitted_transactions(outcome, options)
    for outcome in results.get("procrastinate", []):
        note_stranded_jobs(outcome, options)
    print(summary(results, bugs, measurement.broken, options.output))
    outcomes = [outcome for some in results.values() for outcome in some]
    if has_alarm(outcomes, bugs):
        return 1
    if was_stopped:
        return 130
    return 3 if measurement.broken or any(outcome.error for outcome in outcomes) else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
