#!/usr/bin/env python3
"""Compares faultrig with other checkers, and with an older faultrig, as whole processes.

The programs of a row take turns on the same files. The table has the median CPU time, elapsed time
and peak memory of each. The command fails if their verdicts disagree. Rows that need a program that
was not given are left out.
"""
import argparse
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from large_histories import write_history, write_sessions

# AWDIT's names for isolation levels, and ours.
AWDIT_LEVELS = {"read-committed": "strong-session-monotonic-atomic-view",
                "read-atomic": "strong-session-read-atomic",
                "causal": "causal"}
# Reads one verdict for each file from a program's exit code and output.
VerdictReader = Callable[[int, str], list[str]]


@dataclass
class Program:
    name: str
    command: list[str]
    verdicts: VerdictReader
    folder: Path | None = None


@dataclass
class Cost:
    cpu: float
    elapsed: float
    megabytes: float


@dataclass
class Comparison:
    """The first program is the faultrig under test. Each of the others gets a line of the table."""
    programs: list[Program]
    runs: int


def faultrig_verdicts(code: int, output: str) -> list[str]:
    found = re.findall(r"^\S.*: (valid|invalid|unknown) \(", output, re.MULTILINE)
    return found if code in (0, 1) else []


def awdit_verdicts(code: int, output: str) -> list[str]:
    found = re.findall(r"^(Consistent|Inconsistent)\.$", output, re.MULTILINE)
    return ["valid" if word == "Consistent" else "invalid" for word in found if code == 0]


def porcupine_verdicts(asserted: list[str], code: int, output: str) -> list[str]:
    """Porcupine's tests pass only if it gives the verdicts that they assert."""
    return asserted if code == 0 and "no tests to run" not in output else []


def run_once(program: Program) -> tuple[Cost, list[str]]:
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        start = time.perf_counter()
        child = subprocess.Popen(program.command, cwd=program.folder, stdout=output, stderr=output)
        _, status, usage = os.wait4(child.pid, 0)
        elapsed = time.perf_counter() - start
        child.returncode = os.waitstatus_to_exitcode(status)
        output.seek(0)
        text = output.read()
    verdicts = program.verdicts(child.returncode, text)
    if not verdicts:
        raise SystemExit(f"no verdict, and exit code {child.returncode}: "
                         f"{' '.join(program.command)}\n{text[-1000:]}")
    return Cost(usage.ru_utime + usage.ru_stime, elapsed, usage.ru_maxrss / 1024), verdicts


def measure(row: str, programs: list[Program], runs: int) -> list[Cost]:
    samples: list[list[Cost]] = [[] for _ in programs]
    expected: list[str] = []
    for _ in range(runs):
        for program, costs in zip(programs, samples):
            cost, verdicts = run_once(program)
            expected = expected or verdicts
            if verdicts != expected:
                raise SystemExit(f"{row}: the verdicts disagree\n"
                                 f"  {programs[0].name}: {' '.join(expected)}\n"
                                 f"  {program.name}: {' '.join(verdicts)}")
            costs.append(cost)
    return [Cost(statistics.median(cost.cpu for cost in costs),
                 statistics.median(cost.elapsed for cost in costs),
                 statistics.median(cost.megabytes for cost in costs)) for costs in samples]


def cost_text(cost: Cost) -> str:
    def seconds(value: float) -> str:
        return f"{value:.2f} s" if value >= 1 else f"{value * 1000:.0f} ms"

    # A child's peak memory starts at that of its parent, so a smaller peak cannot be seen.
    floor = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024 + 1
    memory = f"{cost.megabytes:,.0f} MB" if cost.megabytes >= floor else f"< {floor} MB"
    return f"{seconds(cost.cpu)}, {seconds(cost.elapsed)}, {memory}"


def print_line(*cells: str) -> None:
    print(f"| {' | '.join(cells)} |", flush=True)


class Benchmark:
    def __init__(self, options: argparse.Namespace, inputs: Path) -> None:
        self.options = options
        self.inputs = inputs
        self.builds = {"faultrig": options.faultrig}
        if options.baseline:
            self.builds["baseline"] = options.baseline

    def checks(self, *arguments: str | Path) -> list[Program]:
        return [Program(name, [str(program), "check", *map(str, arguments)], faultrig_verdicts)
                for name, program in self.builds.items()]

    def input_file(self, name: str, write: Callable[[Path], object]) -> Path:
        """Generates a missing file in another process, so that this one stays small."""
        path = self.inputs / name
        if not path.exists():
            print(f"generating {path}", file=sys.stderr)
            unfinished = path.with_name(name + ".unfinished")
            with ProcessPoolExecutor(1) as pool:
                pool.submit(write, unfinished).result()
            unfinished.rename(path)
        return path

    def history(self, workload: str, form: str) -> Path:
        operations = self.options.operations
        return self.input_file(f"{workload}-{operations}.{form}",
                               partial(write_history, workload, operations, form))

    def awdit(self, level: str, uses_its_generator: bool) -> Comparison:
        awdit, transactions = str(self.options.awdit), self.options.operations // 10
        if uses_its_generator:  # which takes more than linear time
            path = self.input_file(f"awdit-generated-{transactions // 10}.txt",
                                   partial(generate_with_awdit, awdit, transactions // 10))
        else:
            path = self.input_file(f"awdit-{transactions}.txt",
                                   partial(write_sessions, transactions))
        peer = Program("AWDIT", [awdit, "check", "--isolation", level, str(path)], awdit_verdicts)
        return Comparison([*self.checks(path, "--consistency", AWDIT_LEVELS[level]), peer], 3)

    def edn(self, workload: str) -> Comparison:
        return Comparison(self.checks(self.history(workload, "edn")), 3)

    def other_form(self, workload: str, form: str) -> Comparison:
        """The same events in another form, beside the plain EDN file."""
        path, plain = self.history(workload, form), self.history(workload, "edn")
        other = self.checks(plain)[0]
        other.name = f"plain EDN, {plain.stat().st_size / path.stat().st_size:.2f} of the bytes"
        return Comparison([self.checks(path)[0], other], 3)

    def porcupine(self, tests: str, asserted: dict[str, bool], *flags: str) -> Comparison:
        folder = self.options.porcupine
        verdicts = ["valid" if is_valid else "invalid" for is_valid in asserted.values()]
        peer = Program("Porcupine", [str(folder / "porcupine.test"), "-test.run", tests],
                       partial(porcupine_verdicts, verdicts), folder)
        files = [folder / "test_data" / name for name in asserted]
        return Comparison([*self.checks(*files, *flags), peer], 9)

    def jepsen_logs(self) -> Comparison:
        source = (self.options.porcupine / "porcupine_test.go").read_text()
        calls = re.findall(r"checkJepsen\(t, (\d+), (true|false)\)", source)
        return self.porcupine("^TestEtcdJepsen", {f"jepsen/etcd_{int(number):03}.log": ok == "true"
                                                  for number, ok in calls})

    def key_value(self, clients: int, outcome: str) -> Comparison:
        return self.porcupine(f"^TestKv{clients}Clients?{outcome.title()}$",
                              {f"kv/c{clients:02}-{outcome}.txt": outcome == "ok"},
                              "--initial", '""')

    def compare(self, prepare: Callable[[], Comparison], row: str) -> None:
        comparison = prepare()
        ours, *others = measure(row, comparison.programs, self.options.runs or comparison.runs)
        if not others:
            print_line(row, cost_text(ours), "", "", "")
        for program, theirs in zip(comparison.programs[1:], others):
            print_line(row, cost_text(ours), program.name, cost_text(theirs),
                       f"{theirs.cpu / ours.cpu:.2f}")

    def simulation(self, row: str) -> None:
        ours, *others = [instructions_of_a_run(program) for program in self.builds.values()]
        cells = [("baseline", f"{theirs / 1e6:.1f} million", f"{theirs / ours:.2f}")
                 for theirs in others] or [("", "", "")]
        print_line(row, f"{ours / 1e6:.1f} million instructions", *cells[0])

    def rows(self) -> Iterator[tuple[str, Callable[[str], None]]]:
        def compared(prepare: Callable[..., Comparison], *values: object) -> Callable[[str], None]:
            return partial(self.compare, partial(prepare, *values))

        if self.options.awdit:
            for level in AWDIT_LEVELS:
                yield f"awdit-{level}", compared(self.awdit, level, False)
            for level in AWDIT_LEVELS:
                yield f"awdit-generated-{level}", compared(self.awdit, level, True)
        for workload in ("register", "append"):
            yield f"edn-{workload}", compared(self.edn, workload)
        for workload in ("register", "append"):
            yield f"extra-{workload}", compared(self.other_form, workload, "extra.edn")
        if self.options.porcupine:
            yield "porcupine-jepsen", compared(self.jepsen_logs)
            for clients in (50, 10, 1):
                for outcome in ("bad", "ok"):
                    yield (f"porcupine-c{clients:02}-{outcome}",
                           compared(self.key_value, clients, outcome))
        if shutil.which("valgrind"):
            yield "simulation", self.simulation
        if self.options.rows:
            for workload in ("register", "append"):
                for form in ("jsonl", "json"):
                    yield f"{form}-{workload}", compared(self.other_form, workload, form)


def generate_with_awdit(awdit: str, transactions: int, path: Path) -> None:
    """A causally consistent history, with about eight reads and writes in a transaction."""
    subprocess.run([awdit, "generate", "--isolation", "causal", "--events", str(8 * transactions),
                    "--locations", str(max(transactions // 10, 8)), "--read-ratio", "0.5",
                    "--mean-transaction-size", "8", str(path)], check=True)


def instructions_of_a_run(faultrig: Path) -> float:
    """The mean over ten seeds. Two other seeds are subtracted, and so is the cost of starting."""
    def instructions(seeds: int) -> int:
        with tempfile.TemporaryDirectory() as scratch:
            done = subprocess.run(
                ["valgrind", "--tool=callgrind", str(faultrig), "run", "raft_kv",
                 "--backend", "sim", "--seeds", f"1..{seeds}", "--threads", "1",
                 "--duration", "10s", "--rate", "200", "--faults", "partition,kill"],
                cwd=scratch, capture_output=True, text=True)
        counted = re.search(r"Collected : (\d+)", done.stderr)
        if done.returncode != 0 or not counted:
            raise SystemExit(f"the simulation failed: {faultrig}\n{done.stdout}{done.stderr}")
        return int(counted[1])

    return (instructions(12) - instructions(2)) / 10


def absolute_path(text: str) -> Path:
    if not Path(text).exists():
        raise argparse.ArgumentTypeError(f"{text} does not exist")
    return Path(text).absolute()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("faultrig", type=absolute_path)
    parser.add_argument("--baseline", type=absolute_path, help="an older faultrig")
    parser.add_argument("--awdit", type=absolute_path, help="AWDIT's program")
    parser.add_argument("--porcupine", type=absolute_path, metavar="FOLDER",
                        help="a checkout of Porcupine with its test program, porcupine.test")
    parser.add_argument("--inputs", type=absolute_path, metavar="FOLDER",
                        help="keep the generated files here, and use them again")
    parser.add_argument("--operations", type=int, default=1_000_000,
                        help="in an EDN history; the other generated files scale with it")
    parser.add_argument("--runs", type=int, help="of each program (default: 3, or 9 if short)")
    parser.add_argument("--rows", nargs="+", default=[], metavar="PREFIX",
                        help="only rows that begin so: awdit, edn, extra, porcupine, simulation "
                             "(needs valgrind), or json, which runs only on request")
    options = parser.parse_args()
    if options.operations < 1000 or (options.runs is not None and options.runs < 1):
        parser.error("--operations must be at least 1000, and --runs at least 1")
    with tempfile.TemporaryDirectory() as scratch:
        rows = dict(Benchmark(options, options.inputs or Path(scratch)).rows())
        for prefix in options.rows:
            if not any(row.startswith(prefix) for row in rows):
                parser.error(f"no row begins with {prefix}; with these programs there are "
                             + ", ".join(rows))
        print_line("input", "faultrig: CPU, elapsed, memory", "compared with", "its cost",
                   "its CPU time / ours")
        print_line(*["---"] * 5)
        for row, print_row in rows.items():
            if row.startswith(tuple(options.rows) or ""):
                print_row(row)


if __name__ == "__main__":
    main()
