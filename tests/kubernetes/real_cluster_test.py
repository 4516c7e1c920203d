"""Runs against the cluster of `cluster up FOLDER`. Each test has a namespace of its own.

    real_cluster_test.py FAULTRIG FOLDER [TEST...]

RUNS and KILLS in the environment say how often etcd is tested, and how often faultrig is killed.
"""
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import yaml

FAULTRIG, CLUSTER = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
HERE = Path(__file__).resolve().parent
SHELL_IMAGE = "test.invalid/servers:1"
LIGHT = ["--rate", "50", "--clients", "6"]
OFTEN = [
    "--set",
    "nemesis.first_ms=500",
    "--set",
    "nemesis.interval_ms=1000",
    "--set",
    "nemesis.duration_ms=3000",
]
# Prints a line for each stopped process and each nftables table in a pod of the StatefulSet.
SHOW_FAULTS = """for pid in $(pgrep -f "^etcd .*$0"); do
  [ "$(ps -o state= -p $pid)" != T ] || echo paused
  nsenter -t $pid -n nft list ruleset | grep -q drop && echo cut
  nsenter -t $pid -n nft list tables
done; true"""


def cluster(action, *words):
    return [str(HERE / "cluster"), action, CLUSTER, *words]


def eventually(condition, what, seconds=180):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out waiting for {what}")
        time.sleep(0.2)
    return result


def faults_in_pods(namespace):
    return "".join(
        subprocess.check_output(cluster("on", node, "sh", "-c", SHOW_FAULTS, namespace), text=True)
        for node in ("node1", "node2")
    )


def signal_api_server(name):
    first, server = (Path(CLUSTER, file).read_text().strip() for file in ("pid", "apiserver.pid"))
    subprocess.check_call(
        ["nsenter", "-t", first, "-p", "-m", "sh", "-c", f"kill -{name} {server}"]
    )


class RealClusterTest(unittest.TestCase):
    def setUp(self):
        self.namespace = f"test-{random.randrange(1 << 32):x}"
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.kubectl("create", "namespace", self.namespace)
        self.addCleanup(self.kubectl, "delete", "statefulsets,deployments,pods", "--all")

    def kubectl(self, *words, input=None):
        command = cluster(
            "run", "kubectl", "--context", "test", "--namespace", self.namespace, *words
        )
        return subprocess.check_output(command, text=True, input=input)

    def deploy(self, name, change=lambda pod: None, image=("--image", SHELL_IMAGE)):
        service, statefulset = yaml.safe_load_all((HERE / f"{name}.yaml").read_text())
        change(statefulset["spec"]["template"]["spec"])
        self.kubectl("apply", "-f", "-", input=yaml.safe_dump_all([service, statefulset]))
        self.kubectl("rollout", "status", "statefulset", name, "--timeout", "180s")
        self.kubectl("label", "statefulset", name, "faultrig/allow-faults=true")
        self.expect(
            0,
            "init",
            "kubernetes",
            "--context",
            "test",
            "--namespace",
            self.namespace,
            "--statefulset",
            name,
            *image,
        )
        schema, *settings = (self.folder / "target.toml").read_text().splitlines()
        self.assertRegex(schema, "^#:schema ")
        self.assertLessEqual(len(settings), 11)

    def start(self, *words):
        process = subprocess.Popen(
            cluster("run", FAULTRIG, *words),
            cwd=self.folder,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        self.addCleanup(process.kill)
        return process

    def finish(self, process, code):
        output = process.communicate(timeout=600)[0]
        self.assertEqual(process.returncode, code, output)
        return " ".join(output.split())

    def expect(self, code, *words):
        return self.finish(self.start(*words), code)

    def script(self, seconds, *steps):
        """The arguments of a run with exactly these faults."""
        text = f"[run]\ntarget = 'target.toml'\nduration_ms = {seconds * 1000}\n"
        for step in steps:
            text += "[[nemesis.script]]\n" + "".join(
                f"{key} = {json.dumps(value)}\n" for key, value in step.items()
            )
        (self.folder / "plan.toml").write_text(text)
        return ["run", "--plan", "plan.toml", *LIGHT]

    def stored(self, name):
        file = self.folder / "runs/latest" / name
        return file.read_text() if file.exists() else ""

    def agent_pods(self):
        return self.kubectl("get", "pods", "-l", "faultrig/run", "-o", "name").split()

    def expect_nothing_left(self):
        self.assertEqual(faults_in_pods(self.namespace), "")
        eventually(lambda: not self.agent_pods(), "the agent pods to go")

    def test_etcd_is_valid_and_its_serializable_reads_are_not(self):
        self.deploy("etcd")
        for _ in range(int(os.environ.get("RUNS", 1))):
            output = self.expect(0, "run", "target.toml", *LIGHT)
            self.assertIn("n1 is pod etcd-0", output)
            self.assertIn("faultrig_", self.stored("clients.txt"))
        self.expect(
            1,
            "run",
            "target.toml",
            "--faults",
            "partition-leader",
            "--set",
            "client.serializable=true",
            *LIGHT,
        )
        self.expect_nothing_left()

    def test_valkey_loses_writes_in_a_failover(self):
        self.deploy("valkey", image=())
        output = self.expect(
            1,
            "run",
            "target.toml",
            "--faults",
            "partition-leader",
            "--set",
            "nemesis.duration_ms=10000",
            *LIGHT,
        )
        self.assertRegex(output, r"acknowledged elements? .*lost")
        self.expect_nothing_left()

    def test_a_partition_holds_from_the_first_packet_of_a_replaced_pod(self):
        # The image's static wget does not run. etcd hangs up on this client if it is reached.
        attempt = (
            "peer=$(nslookup -type=a etcd-0.etcd.$NAMESPACE.svc.cluster.local"
            " | grep -o '10.244.[0-9.]*') || exec echo no address;"
            " valkey-cli -t 2 -h $peer -p 2379 ping 2>&1; true"
        )
        self.deploy(
            "etcd",
            lambda pod: pod.update(
                initContainers=[
                    {
                        "name": "first",
                        "image": SHELL_IMAGE,
                        "env": pod["containers"][0]["env"],
                        "command": ["sh", "-c", attempt],
                    }
                ]
            ),
        )
        deletion = {
            "at_ms": 2000,
            "fault": "operator",
            "action": "delete-pod",
            "targets": ["n2"],
            "for_ms": 1000,
        }
        links = [link for other in ("n1", "n3") for link in (f"n2 -> {other}", f"{other} -> n2")]
        partition = {"at_ms": 500, "fault": "partition-cut", "links": links, "for_ms": 24000}
        old = self.kubectl("get", "pod", "etcd-1", "-o", "jsonpath={.status.podIP}")
        output = self.expect(0, *self.script(25, partition, deletion))
        self.assertRegex(output, r"kept n2 \(pod etcd-1\) down for [\d.]+ s after its deletion")
        self.assertNotEqual(
            old, self.kubectl("get", "pod", "etcd-1", "-o", "jsonpath={.status.podIP}")
        )
        self.assertIn("Could not connect", self.kubectl("logs", "etcd-1", "-c", "first"))
        served = [
            event
            for event in map(json.loads, self.stored("history.jsonl").splitlines())
            if event.get("node") == "n2" and event["type"] == "ok"
        ]
        healed = max(
            json.loads(line).get("ended", 0) for line in self.stored("faults.jsonl").splitlines()
        )
        self.assertEqual([event for event in served if healed - 20e9 < event["time"] < healed], [])
        self.expect(0, *self.script(5, deletion))
        self.assertIn("Server closed", self.kubectl("logs", "etcd-1", "-c", "first"))
        self.expect_nothing_left()

    def test_an_eviction_respects_the_disruption_budget(self):
        self.deploy("etcd")
        self.kubectl(
            "create",
            "poddisruptionbudget",
            "etcd",
            "--selector",
            "app=etcd",
            "--min-available",
            "3",
        )
        self.kubectl(
            "wait", "poddisruptionbudget", "etcd", "--for", "jsonpath={.status.currentHealthy}=3"
        )
        before = self.kubectl(
            "get", "pods", "-l", "app=etcd", "-o", "jsonpath={.items[*].metadata.uid}"
        )
        run = ["run", "target.toml", "--faults", "evict-pod", "--duration", "5s", *LIGHT, *OFTEN]
        self.assertIn("a PodDisruptionBudget refused to evict pod etcd-", self.expect(2, *run))
        self.assertEqual(
            before,
            self.kubectl(
                "get", "pods", "-l", "app=etcd", "-o", "jsonpath={.items[*].metadata.uid}"
            ),
        )
        self.kubectl("delete", "poddisruptionbudget", "etcd")
        self.expect(0, *run)
        self.assertRegex(self.stored("faults.jsonl"), "(was|is being) evicted")

    def test_a_rolling_restart_replaces_every_pod(self):
        self.deploy("etcd")
        run = self.start(
            *self.script(
                45, {"at_ms": 500, "fault": "operator", "action": "rolling-restart", "for_ms": 1000}
            )
        )
        self.assertEqual(self.finish(run, 0).count("after its deletion"), 3)
        self.assertIn("all 3 pods were replaced in turn", self.stored("faults.jsonl"))

    def test_kills_and_liveness_restarts_are_not_crashes(self):
        probe = {
            "httpGet": {"path": "/version", "port": 2379},
            "periodSeconds": 1,
            "initialDelaySeconds": 10,
        }
        self.deploy("etcd", lambda pod: pod["containers"][0].update(livenessProbe=probe))
        output = self.expect(
            0,
            *self.script(
                24,
                {"at_ms": 500, "fault": "kill-one", "targets": ["n1"], "for_ms": 1000},
                {"at_ms": 4000, "fault": "pause-one", "targets": ["n2"], "for_ms": 19000},
                {"at_ms": 20000, "fault": "kill-one", "targets": ["n1"], "for_ms": 1000},
            ),
        )
        self.assertRegex(
            output, r"kept n1 \(pod etcd-0\) down for [\d.]+ s and [\d.]+ s after its kills"
        )
        self.assertRegex(
            output, r"n2 \(pod etcd-1\) 1 time, apparently after a failed liveness probe"
        )
        self.assertEqual(
            [node["deaths"] for node in json.loads(self.stored("run.json"))["nodes"]], [[], [], []]
        )

    def test_a_crash_is_reported_with_the_log_of_the_crashed_container(self):
        self.deploy("etcd")
        run = self.start("run", "target.toml", "--faults", "none", "--duration", "15s", *LIGHT)
        eventually(lambda: '"ok"' in self.stored("history.jsonl"), "the first operation")
        node = self.kubectl("get", "pod", "etcd-2", "-o", "jsonpath={.spec.nodeName}")
        pid = subprocess.check_output(
            cluster("on", node, "pgrep", "-f", "^etcd --name=etcd-2"), text=True
        ).strip()
        subprocess.check_call(cluster("on", node, "sh", "-c", f"kill -SEGV {pid}"))
        self.assertRegex(self.finish(run, 1), r"n3 crashed")
        self.assertIn("SIGSEGV", self.stored("nodes/n3/log.txt"))

    def test_faults_heal_within_ten_seconds_after_kill_9(self):
        self.deploy("etcd")
        kills, hits = int(os.environ.get("KILLS", 3)), []
        for number in range(kills):
            run = self.start("run", "target.toml", "--faults", "partition,pause", *LIGHT, *OFTEN)
            if number == 0:
                eventually(
                    lambda: {"cut", "paused"} <= set(faults_in_pods(self.namespace).split()),
                    "both faults",
                )
            else:
                time.sleep(random.uniform(0, 12))  # the random moment
            active = {"cut", "paused"} & set(faults_in_pods(self.namespace).split())
            run.kill()
            killed = time.monotonic()
            run.communicate()
            eventually(lambda: not faults_in_pods(self.namespace), "the faults to heal", seconds=10)
            if active:
                hits.append(time.monotonic() - killed)
            self.expect(0, "clean")
            self.expect_nothing_left()
        print(
            f"{len(hits)} of {kills} kills met a fault; the slowest healing took {max(hits):.1f} s",
            file=sys.stderr,
        )

    def test_faults_heal_when_the_api_server_stops_responding(self):
        self.deploy("etcd")
        run = self.start(
            *self.script(
                60,
                {"at_ms": 0, "fault": "partition-one", "for_ms": 60000},
                {"at_ms": 0, "fault": "pause-one", "for_ms": 60000},
            )
        )
        eventually(
            lambda: {"cut", "paused"} <= set(faults_in_pods(self.namespace).split()), "both faults"
        )
        signal_api_server("STOP")
        try:
            eventually(lambda: not faults_in_pods(self.namespace), "the faults to heal", seconds=10)
            self.assertIn("faultrig clean", self.finish(run, 3))
        finally:
            signal_api_server("CONT")
        self.expect(0, "clean")
        self.expect_nothing_left()

    def test_faults_heal_after_ctrl_c_and_when_the_agent_pods_are_deleted(self):
        self.deploy("etcd")
        for code, end in (
            (130, lambda run: run.send_signal(signal.SIGINT)),
            (3, lambda run: self.kubectl("delete", "pods", "-l", "faultrig/run")),
        ):
            run = self.start(
                *self.script(
                    60,
                    {"at_ms": 0, "fault": "partition-one", "for_ms": 60000},
                    {"at_ms": 0, "fault": "pause-one", "for_ms": 60000},
                )
            )
            eventually(
                lambda: {"cut", "paused"} <= set(faults_in_pods(self.namespace).split()),
                "both faults",
            )
            if code == 130:
                self.assertIn(
                    "another run of faultrig",
                    self.expect(3, "run", "target.toml", "--runs", "other"),
                )
            end(run)
            self.finish(run, code)
            self.expect_nothing_left()

    def test_the_role_suffices_and_what_is_missing_is_explained(self):
        self.deploy("etcd", image=())
        run = ["run", "target.toml", "--faults", "partition", "--duration", "5s", *LIGHT]
        self.assertIn(
            "the image needs sh",
            self.expect(3, *run, "--set", "kubernetes.image=test.invalid/distroless:1"),
        )
        run += ["--set", f"kubernetes.image={SHELL_IMAGE}", "--context", "guest"]
        self.assertIn("rights", self.expect(3, *run))
        self.kubectl("apply", "-f", str(HERE / "../../integrations/kubernetes/role.yaml"))
        self.kubectl("create", "rolebinding", "faultrig", "--role", "faultrig", "--user", "guest")
        self.expect(0, *run)
        self.kubectl(
            "label", "namespace", self.namespace, "pod-security.kubernetes.io/enforce=baseline"
        )
        for more in ([], ["--dry-run"]):
            self.assertIn("enforce=privileged", self.expect(3, *run, *more))
        self.expect_nothing_left()

    def test_a_selector_follows_the_pods_of_a_deployment(self):
        labels = {"app": "cache", "faultrig/allow-faults": "true"}
        container = {
            "name": "valkey",
            "image": SHELL_IMAGE,
            "command": ["valkey-server", "--protected-mode", "no"],
        }
        self.kubectl(
            "apply",
            "-f",
            "-",
            input=json.dumps(
                {
                    "apiVersion": "apps/v1",
                    "kind": "Deployment",
                    "metadata": {"name": "cache"},
                    "spec": {
                        "selector": {"matchLabels": labels},
                        "template": {
                            "metadata": {"labels": labels},
                            "spec": {"containers": [container]},
                        },
                    },
                }
            ),
        )
        self.kubectl("rollout", "status", "deployment", "cache", "--timeout", "180s")
        (self.folder / "target.toml").write_text(
            "name = 'cache'\nworkloads = ['set']\nnode.port = 6379\nclient.protocol = 'redis'\n"
            "[kubernetes]\ncontext = 'test'\nselector = 'app=cache'\n"
            f"namespace = '{self.namespace}'\n"
        )
        output = self.expect(
            1,
            *self.script(
                8, {"at_ms": 2000, "fault": "operator", "action": "delete-pod", "for_ms": 1000}
            ),
        )
        self.assertRegex(output, r"acknowledged elements? .*lost")  # it has no volume
        self.assertIn("after its deletion", output)


if __name__ == "__main__":
    if not Path(CLUSTER, "pid").exists():
        print("NOT TESTED: there is no cluster")
        sys.exit(77)
    unittest.main(verbosity=2)
