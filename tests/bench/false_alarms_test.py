"""./dev false-alarms counts what a fake faultrig reports, and resumes where it stopped."""

import re
import runpy
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2] / "bench/false_alarms"
KNOWN = 'a watch from revision 5 reached revision 8 without the deletion of key "k3" at revision 5'
OTHER = KNOWN.replace("at revision 5", "at revision 6")

# The file `script` beside it has a line for each of its first calls, and the others are valid.
FAKE = r'''#!/usr/bin/python3
import json, os, signal, sys
from pathlib import Path

def flag(name):
    return sys.argv[sys.argv.index(name) + 1]

def write_run(folder, validity, reason=""):
    folder.mkdir(parents=True)
    checker = {"name": "revisioned-kv", "validity": validity, "reasons": [reason],
               "why_unknown": {"cause": "no-success"}}
    (folder / "verdict.json").write_text(json.dumps({"validity": validity, "checkers": [checker]}))

calls = Path(__file__).with_name("calls")
with calls.open("a") as file:
    print(*sys.argv[2:4], file=file)
script = calls.with_name("script").read_text().splitlines()
number = len(calls.read_text().splitlines())
word, _, text = (script[number - 1] if number <= len(script) else "valid").partition(" ")
if word == "signal":
    os.kill(os.getppid(), int(text))
    signal.pause()
if word == "rebuild":
    os.utime(__file__, (0, 0))
if word in ("error", "rebuild"):
    sys.exit(3)
runs = Path(flag("--runs"))
if "--search" not in sys.argv:
    write_run(runs / "0001-run", word, text)
    (runs / "latest").symlink_to("0001-run")
else:
    first, last = map(int, flag("--seeds").split(".."))
    summary = {"valid": last - first + 1, "invalid": 0, "unknown": 0, "attempts": 7,
               "findings": [], "unconfirmed": []}
    search = runs / "searches/0001-search"
    write_run(search / "1/0001-run", "valid")
    if word == "short":
        summary["valid"] = 1
    elif word != "valid":
        write_run(search / "2/0001-run", word, text)
        summary["valid"] -= 2
        summary[word] = 2
    if word == "invalid":
        summary["findings"] = [
            {"check": "revisioned-kv", "reasons": [reason], "runs": 1, "folder": "2/0001-run"}
            for reason in text.split("|")]
    if word == "unknown":
        summary["unknown_causes"] = [{"reason": text, "runs": 2, "folder": "2/0001-run"}]
    (search / "findings.json").write_text(json.dumps(summary))
    (runs / "searches/latest").symlink_to(search.name)
sys.exit({"invalid": 1, "unknown": 2}.get(word, 0))
'''


class Driver(unittest.TestCase):
    """With 12 runs, the calls are: etcd, shop, a search of etcd, a search of shop."""

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="false alarms ")))
        self.fake = self.folder / "faultrig"
        self.fake.write_text(FAKE)
        self.fake.chmod(0o755)
        (self.folder / "systems/shop").mkdir(parents=True)
        (self.folder / "systems/shop/target.toml").write_text("")
        shutil.copy(SOURCES / "known_bugs.toml", self.folder)
        self.write_catalog("true")
        self.script()

    def write_catalog(self, build: str) -> None:
        (self.folder / "systems.toml").write_text(
            f'[[system]]\nname = "etcd"\n[[system]]\nname = "shop"\nbuild = ["{build}"]\n'
        )

    def script(self, *lines: str) -> None:
        (self.folder / "script").write_text("\n".join(lines))
        (self.folder / "calls").write_text("")

    def calls(self) -> list[str]:
        return [
            ("etcd" if line.startswith("etcd") else "shop") + " search" * line.endswith("--search")
            for line in (self.folder / "calls").read_text().splitlines()
        ]

    def measure(self, *flags: str) -> int:
        command = [sys.executable, "-B", str(SOURCES / "driver.py"), "--faultrig", str(self.fake)]
        command += ["--catalog", ".", "--output", "out", "--jobs", "1", "--searches", "1"]
        command += ["--runs", "12", *flags]
        result = subprocess.run(
            command, cwd=self.folder, capture_output=True, text=True, timeout=60
        )
        self.assertNotIn("Traceback", result.stderr)
        self.text = result.stdout
        return result.returncode

    def row(self, name: str) -> list[int]:
        """Runs, runs in searches, valid, unknown, known bugs and invalid."""
        line = next(line for line in self.text.splitlines() if line.startswith(name))
        return list(map(int, line.split()[1:]))

    def kept_runs(self) -> list[Path]:
        return sorted(self.folder.glob("out/runs/**/0001-run"))

    def test_valid_runs_are_counted_and_deleted(self) -> None:
        self.assertEqual(self.measure(), 0)
        self.assertEqual(self.calls(), ["etcd", "shop", "etcd search", "shop search"])
        self.assertEqual(self.row("shop"), [6, 5, 6, 0, 0, 0])
        self.assertEqual(self.row("total"), [12, 10, 12, 0, 0, 0])
        self.assertEqual(self.kept_runs(), [])

    def test_unknown_runs_have_a_cause(self) -> None:
        self.script("unknown", "valid", "valid", "unknown")
        self.assertEqual(self.measure(), 0)
        self.assertEqual(self.row("total"), [12, 10, 9, 3, 0, 0])
        self.assertIn("3  revisioned-kv: no-success (shop 2, etcd 1)", self.text)
        self.assertEqual(len(self.kept_runs()), 2)

    def test_a_known_bug_is_no_false_alarm(self) -> None:
        self.script(f"invalid {KNOWN}", "valid", f"invalid {KNOWN}")
        self.assertEqual(self.measure(), 0)
        self.assertEqual(self.row("etcd"), [6, 5, 3, 0, 3, 0])

    def test_a_known_bug_excuses_no_other_finding_or_system(self) -> None:
        self.script("valid", f"invalid {KNOWN}", f"invalid {KNOWN}|{OTHER}")
        self.assertEqual(self.measure(), 1)
        self.assertEqual(self.row("etcd"), [6, 5, 4, 0, 1, 1])
        self.assertEqual(self.row("shop"), [6, 5, 5, 0, 0, 1])
        named = re.findall(r"(out/\S+): revisioned-kv", self.text)
        self.assertEqual([self.folder / path for path in named[:2]], self.kept_runs())

    def test_only_reads_during_an_unknown_update_are_suspect(self) -> None:
        steps = ["0 invoke write", "0 ok write", "1 invoke read", "1 ok read", "0 invoke write",
                 "1 invoke read", "1 ok read", "0 info write", "1 invoke read", "1 ok read"]
        events = [dict(zip(["process", "type", "f"], step.split())) for step in steps]
        module = runpy.run_path(str(SOURCES / "unsynced_reads.py"))
        reads = [one["type"] for one in module["without_suspect_reads"](events)[3::3]]
        self.assertEqual(reads, ["ok", "fail", "ok"])

    def test_a_transaction_is_uncommitted_if_one_log_alone_keeps_it_past_its_epoch(self) -> None:
        module = runpy.run_path(str(SOURCES / "zookeeper_logs.py"))

        def has_one(*logs: list[int]) -> bool:
            for number, zxids in enumerate(logs):
                folder = self.folder / f"nodes/n{number}/data/version-2"
                folder.mkdir(parents=True, exist_ok=True)
                records = [struct.pack(">qiqiqc", 0, 20, 0, 0, zxid, b"B") for zxid in zxids]
                (folder / "log.1").write_bytes(b"".join([bytes(16), *records, bytes(64)]))
            return bool(module["has_uncommitted_transaction"](self.folder))

        first, second, next_epoch = 0x100000001, 0x100000002, 0x200000001
        whole, shorter = [first, second, next_epoch], [first, next_epoch]
        self.assertTrue(has_one(whole, shorter, shorter))
        self.assertFalse(has_one(whole, whole, shorter))
        self.assertFalse(has_one([first, second], shorter, shorter))

    def test_a_stranded_job_explains_no_other_missing_request(self) -> None:
        module = runpy.run_path(str(SOURCES / "procrastinate_logs.py"))
        (self.folder / "nodes/worker-1").mkdir(parents=True)
        log = (
            "INFO:Starting job tasks.ship[7](number=1)\nINFO:Starting job tasks.ship[8](number=2)\n"
            "ERROR:asyncio:\nfuture: <Task name='process job tasks.ship[8]'>\n  in finish_job\n"
            "ERROR:asyncio:\nfuture: <Task name='process job tasks.ship[7]'>\n"
            "  in retry_job\n")

        def is_explained(*shown: int, later: str = "") -> bool:
            (self.folder / "nodes/worker-1/log.txt").write_text(log + later)
            lines = [f'{{"type": "ok", "f": "add", "value": {number}}}' for number in (1, 2)]
            lines.append(f'{{"type": "ok", "f": "read", "value": {list(shown)}}}')
            (self.folder / "history.jsonl").write_text("\n".join(lines))
            return bool(module["lacks_only_stranded_jobs"](self.folder))

        self.assertTrue(is_explained(2))
        self.assertFalse(is_explained(1))
        self.assertFalse(is_explained())
        self.assertFalse(is_explained(1, 2))
        self.assertFalse(is_explained(2, later="INFO:Starting worker on all queues"))
        self.assertFalse(is_explained(2, later="INFO:Job (number=1) ended with status: Success"))

    def test_a_search_that_ends_early_is_followed_by_another(self) -> None:
        self.script("valid", "valid", "short")
        self.assertEqual(self.measure(), 0)
        self.assertEqual(self.calls()[2:], ["etcd search", "shop search", "etcd search"])
        self.assertEqual(self.row("etcd")[0], 6)

    def test_every_system_has_a_search_before_the_second_round(self) -> None:
        self.assertEqual(self.measure("--runs", "144"), 0)
        self.assertEqual(self.calls(), (["etcd", "shop"] * 6 + ["etcd search", "shop search"]) * 2)
        self.assertEqual(self.row("total")[0], 144)

    def test_steps_side_by_side_make_no_surplus_runs(self) -> None:
        self.assertEqual(self.measure("--runs", "36", "--jobs", "4", "--searches", "3"), 0)
        self.assertEqual(self.row("total"), [36, 30, 36, 0, 0, 0])

    def test_it_resumes_after_a_signal(self) -> None:
        for number, code in [(signal.SIGINT, 130), (signal.SIGTERM, 130), (signal.SIGKILL, -9)]:
            shutil.rmtree(self.folder / "out", ignore_errors=True)
            self.script("unknown", "valid", "valid", f"signal {number.value}")
            self.assertEqual(self.measure(), code)
            with (self.folder / "out/journal.jsonl").open("a") as journal:
                journal.write('{"system": "a torn li')
            self.script()
            self.assertEqual(self.measure(), 0)
            self.assertEqual(self.measure(), 0)
            self.assertEqual(self.calls(), ["shop search"])
            self.assertEqual(self.row("total"), [12, 10, 11, 1, 0, 0])

    def test_results_of_other_sources_or_another_program_are_left_out(self) -> None:
        self.script("unknown", f"invalid {OTHER}")
        self.assertEqual(self.measure(), 1)
        (self.folder / "systems/shop/target.toml").write_text("# fixed")
        self.script()
        self.assertEqual(self.measure(), 0)
        self.assertEqual(self.calls(), ["shop", "shop search"])
        self.assertEqual(self.row("total"), [12, 10, 11, 1, 0, 0])
        self.fake.write_text(FAKE + "# another build")
        self.assertEqual(self.measure("--report"), 0)
        self.assertEqual(self.row("total")[0], 0)

    def test_a_rebuild_of_faultrig_ends_the_measurement(self) -> None:
        self.script("valid", "rebuild")
        self.assertEqual(self.measure(), 3)
        self.assertEqual(self.row("total"), [1, 0, 1, 0, 0, 0])

    def test_a_system_that_cannot_be_built_is_an_error(self) -> None:
        self.write_catalog("echo no compiler; false")
        self.assertEqual(self.measure(), 3)
        self.assertIn("shop: could not be built: no compiler", self.text)
        self.assertEqual(self.calls(), ["etcd", "etcd search"])

    def test_a_system_that_never_starts_is_given_up(self) -> None:
        self.script(*["error"] * 9)
        self.assertEqual(self.measure("--system", "shop"), 3)
        self.assertEqual(self.row("total"), [3, 1, 0, 3, 0, 0])


if __name__ == "__main__":
    unittest.main()
