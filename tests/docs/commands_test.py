"""Runs the faultrig commands in the code blocks of the README, the manual and targets/*/README.md.

    commands_test.py BUILD_FOLDER [--slow] [PART_OF_A_PAGE_NAME]

Each page gets a folder with the files that its commands name, and the commands are shortened.
A command passes if it reaches a verdict, which is an exit code of 0, 1 or 2. Commands that fetch
packages or start a VM run only with --slow. The README and the tutorial get only the programs
that `./dev demo` builds.
"""
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
TUTORIAL = "docs/your-own-system.md"
AFTER_DEMO = ("README.md", TUTORIAL)
# The system that ./target.toml is on a page; elsewhere it is raft_kv.
SYSTEMS = {"docs/clients.md": "rpc_gateway", "docs/transactions.md": "mvcc_kv"}
# These need a Kubernetes cluster, Docker or VMs. Their commands are run by
# tests/kubernetes/real_cluster_test.py, tests/docker/whole_run_test.cpp and tests/vm/run_test.cpp.
TESTED_ELSEWHERE = ("docs/kubernetes.md", "docs/core-systems.md")
SLOW_PAGES = ("docs/machine.md", "docs/mit-labs.md", "docs/sql.md")

ECHO = """#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    body = dict(request["body"], type=request["body"]["type"] + "_ok", messages=[])
    body["in_reply_to"] = body.pop("msg_id")
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)
"""
HISTORY = """{:type :invoke, :f :txn, :value [[:append 1 1]], :process 0}
{:type :ok, :f :txn, :value [[:append 1 1]], :process 0}
{:type :invoke, :f :txn, :value [[:r 1 nil]], :process 1}
{:type :ok, :f :txn, :value [[:r 1 [1]]], :process 1}
"""
RULES = """name = "logs"
workloads = ["register"]
rules = ["led: one node per term"]
events.led = 'leader at term (?<term>\\d+)'
node.command = ["true"]
"""


def code_blocks(page):
    return re.findall(r"^```\w*\n(.*?)^```", (SOURCE / page).read_text(), re.M | re.S)


def commands_of(page):
    """The blocks' faultrig commands, with the `cd` and `go run` lines between them."""
    for block in code_blocks(page):
        if re.search(r"^faultrig ", block, re.M):
            for line in block.replace("\\\n", " ").splitlines():
                if line.startswith(("faultrig ", "cd ", "go run ")):
                    yield shlex.split(line, comments=True)


def is_slow(words):
    if words[:2] != ["faultrig", "run"]:
        return False
    if words[2] == "./charges.toml":  # the shop's databases are fetched
        return True
    name = (words[3] if words[2] == "--plan" else words[2].removeprefix("targets/")).split("/")[0]
    recipe = SOURCE / "targets" / name
    return (recipe / "target.toml").exists() and not list(recipe.glob("*.cpp"))


def shortened(words):
    def set_flag(flag, value):
        if flag in words:
            words[words.index(flag) + 1] = value
        else:
            words.extend([flag, value])

    if words[1] == "grade" or "--seeds" in words:
        set_flag("--seeds", "1..1")
    if "--exhaustive" in words:
        set_flag("--max-runs", "50")
    elif words[1] == "run" and "--until-anomaly" not in words:
        set_flag("--duration", "1s")
        if "sim" not in words:
            set_flag("--rate", "50")
            set_flag("--settle", "2s")
    if "--attempts" in words:
        set_flag("--attempts", "2")
    if "--search" in words and "--until-anomaly" not in words:
        set_flag("--budget", "2s")
    return words


def prepare(page, folder, faultrig):
    """Writes the files that the page's commands take for granted."""
    def write(name, text):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
        (folder / name).chmod(0o755)

    def call(*words):
        code, output = faultrig(["faultrig", *words], folder)
        assert code in (0, 1, 2), output

    text = " ".join(word for words in commands_of(page) for word in words)
    if page in AFTER_DEMO:
        for name in ("server.py", "target.toml"):
            write(name, next(b for b in code_blocks(TUTORIAL) if b.startswith("# " + name)))
    elif page == "docs/rules.md":
        write("target.toml", RULES)
        for node in (1, 2, 3):
            write(f"n{node}.log", f"leader at term {node}\n")
    else:
        manifest = SOURCE / "targets" / SYSTEMS.get(page, "raft_kv") / "target.toml"
        write("target.toml", manifest.read_text())
    for name in ("history.edn", "store/latest/history.edn", "FILE"):
        write(name, HISTORY)
    for name in ("solution", "echo.py"):
        write(name, ECHO)
    (folder / "targets").symlink_to(SOURCE / "targets")
    if page.startswith("targets/"):
        for script in (SOURCE / page).parent.glob("*.lua"):
            shutil.copy(script, folder)
    for block in code_blocks(page):
        if name := re.match(r"(?:--|#) (\w+\.(?:lua|toml))\b", block):
            write(name[1], block)
    if "runs/latest" in text and page not in SLOW_PAGES:
        call("run", "raft_kv", "--backend", "sim", "--seed", "1", "--duration", "1s")
    if "grade register" in text:
        call("init", "python", "submissions/ada", "--lab", "register")
    if "grade mit-raft" in text:
        solution = sorted((SOURCE / "labs/mit-raft/solutions").iterdir())[0]
        shutil.copytree(solution, folder / "submissions/ada")
    if "init shop" in text:
        call("init", "shop")
    if "faultrig suite" in text:
        write("suite.toml", "[matrix]\ntargets = ['raft_kv']\nbackends = ['sim']\n"
                            "seeds = [1, 2, 3, 4]\n[run]\nduration_ms = 1000\n")
        for part in (1, 3, 4):
            call("suite", "suite.toml", "--shard", f"hash:{part}/4", "--results", f"part{part}")


def demo_programs(build, folder):
    """Copies what the target `faultrig`, which `./dev demo` builds, puts into bin."""
    graph = subprocess.check_output(["ninja", "-C", build, "-t", "graph", "faultrig"], text=True)
    (folder / "bin").mkdir()
    for name in re.findall(r'label="bin/([^"]+)"', graph):
        if name == "raft_kv" or not (build / "bin" / name).is_symlink():
            shutil.copy(build / "bin" / name, folder / "bin", follow_symlinks=False)
    (folder / "share").symlink_to(build / "share")
    return folder / "bin"


def check_page(page, programs, slow):
    """Returns the number of commands that ran, and a description of each failure."""
    environment = dict(os.environ, PATH=f"{programs}:{os.environ['PATH']}", BROWSER="true")

    def faultrig(words, folder):
        with subprocess.Popen(words, cwd=folder, env=environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as child:
            if words[1] != "serve":
                output = child.stdout.read()
                return child.wait(), output
            first_line = child.stdout.readline()  # it serves until it is stopped
            child.terminate()
            return 0 if "http://" in first_line else 3, first_line

    commands = list(commands_of(page))
    if page in AFTER_DEMO:
        commands.append(["faultrig", "doctor"])
    if page == TUTORIAL and os.access("/dev/fuse", os.W_OK):
        commands.append(["faultrig", "run", "./target.toml", "--faults", "power"])
    commands = [words for words in commands if (is_slow(words) or page in SLOW_PAGES) == slow]
    if not commands:
        return 0, []
    failures = []
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        prepare(page, folder, faultrig)
        for words in commands:
            if words[0] == "cd":
                folder = (folder if (folder / words[1]).exists() else Path(scratch)) / words[1]
                continue
            if words[0] == "faultrig":
                words = shortened([word.replace("submissions/*", "submissions/ada")
                                   for word in words])
            code, output = faultrig(words, folder)
            if code not in ((0, 1, 2) if words[0] == "faultrig" else (0,)):
                failures.append(f"{page}: `{shlex.join(words)}` exits with {code}:\n{output}")
    return len(commands), failures


def main():
    build, slow = Path(sys.argv[1]).resolve(), "--slow" in sys.argv
    part = next((word for word in sys.argv[2:] if word != "--slow"), "")
    patterns = ("README.md", "docs/*.md", "targets/*/README.md")
    pages = [str(path.relative_to(SOURCE)) for each in patterns for path in SOURCE.glob(each)]
    pages = sorted(page for page in pages if part in page and page not in TESTED_ELSEWHERE)
    with tempfile.TemporaryDirectory(dir=build) as scratch, ThreadPoolExecutor(2) as pool:
        demo = demo_programs(build, Path(scratch))
        results = list(pool.map(
            lambda page: check_page(page, demo if page in AFTER_DEMO else build / "bin", slow),
            pages))
    total = sum(count for count, _ in results)
    failures = [failure for _, each in results for failure in each]
    print(*failures, f"{len(failures)} of {total} commands fail", sep="\n")
    return 1 if failures or total == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
