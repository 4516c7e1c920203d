"""Refusals, the dry run, `init` and `clean`, against a kubectl that answers from a file.

    fake_kubectl_test.py FAULTRIG
"""
import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

FAULTRIG = os.path.abspath(sys.argv.pop(1))
OPT_IN = {"faultrig/allow-faults": "true"}
MANIFEST = """name = "db"
workloads = ["register"]
node.port = 2379
client.protocol = "etcd"
[kubernetes]
context = "test"
namespace = "shop"
statefulset = "db"
ready_timeout_s = 0
"""
KUBECTL = """#!/bin/sh
here=$(dirname "$0")
echo "$*" >>"$here/calls"
[ "$KUBERC" = off ] || { echo "the preferences file is in use" >&2; exit 1; }
shift 2
if [ -e "$here/error-of-$1" ]; then cat "$here/error-of-$1" >&2; exit 1; fi
case "$1 $2" in
  "get statefulsets" | "get pods")
    cat "$here/$2.json"
    if [ -e "$here/deleting" ]; then mv "$here/deleting" "$here/pods.json"; fi ;;
  "auth can-i")
    if grep -qsxF -e "$3 $4${5:+ $5}" "$here/denied"; then echo no; exit 1; else echo yes; fi ;;
  "create "*) cat >"$here/created.json" ;;
  "delete pods")
    [ -e "$here/terminating" ] || exit 0
    mv "$here/terminating" "$here/pods.json"
    echo '{"items": []}' >"$here/deleting" ;;
esac
"""


def pod(number):
    return {
        "metadata": {
            "name": f"db-{number}",
            "namespace": "shop",
            "uid": f"uid-{number}",
            "labels": {"app": "db"},
            "ownerReferences": [{"kind": "StatefulSet", "uid": "set", "controller": True}],
        },
        "spec": {
            "nodeName": f"host{number % 2}",
            "containers": [{"name": "etcd", "image": "etcd:1", "ports": [{"containerPort": 2379}]}],
        },
        "status": {
            "phase": "Running",
            "podIP": f"192.0.2.{number + 1}",
            "conditions": [{"type": "Ready", "status": "True"}],
        },
    }


class FakeKubectlTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.write("kubectl", KUBECTL).chmod(0o755)
        self.write("target.toml", MANIFEST)
        self.pods = [pod(number) for number in (2, 0, 1)]
        self.set = {
            "metadata": {"name": "db", "uid": "set", "labels": dict(OPT_IN)},
            "spec": {"replicas": 3, "selector": {"matchLabels": {"app": "db"}}},
        }
        self.path = f"{self.folder}:/usr/bin:/bin"

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def calls(self):
        file = self.folder / "calls"
        return file.read_text().splitlines() if file.exists() else []

    def expect(self, arguments, code, *phrases):
        self.write("pods.json", json.dumps({"items": self.pods}))
        self.write("statefulsets.json", json.dumps({"items": [self.set]}))
        end = subprocess.run(
            [FAULTRIG, *arguments.split()],
            cwd=self.folder,
            text=True,
            timeout=120,
            env={"PATH": self.path, "HOME": str(self.folder)},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        self.assertEqual(end.returncode, code, end.stdout)
        for phrase in phrases:
            self.assertIn(phrase, end.stdout)
        for call in self.calls():
            self.assertRegex(call, r"^--context=\S+ --namespace=\S+ ")
        return end.stdout

    def expect_refusal(self, arguments, code, *phrases):
        self.expect(arguments, code, *phrases)
        self.assertEqual(
            [call for call in self.calls() if call.split()[2] not in ("get", "auth")], []
        )

    def test_the_dry_run_lists_pods_and_rights_and_creates_nothing(self):
        self.expect(
            "run target.toml --dry-run --faults evict-pod",
            0,
            "n1  db-0 at 192.0.2.1 on host0",
            "n3  db-2",
            "(host0, host1)",
            '"privileged":true',
            '"image":"etcd:1"',
            "pods/eviction",
            "Nothing was created",
        )
        changes = [call for call in self.calls() if call.split()[2] not in ("get", "auth")]
        self.assertEqual(len(changes), 1)
        self.assertIn("--dry-run=server", changes[0])
        self.assertFalse((self.folder / "runs").exists())

    def test_flags_override_the_manifest(self):
        for one in self.pods:
            one["metadata"]["namespace"] = "other"
        self.assertNotIn(
            "eviction", self.expect("run target.toml --dry-run --context 7 --namespace other", 0)
        )
        self.assertEqual(
            {tuple(call.split()[:2]) for call in self.calls()},
            {("--context=7", "--namespace=other")},
        )

    def test_the_current_context_and_namespace_are_never_used(self):
        for key, line in (("context", 'context = "test"\n'), ("namespace", 'namespace = "shop"\n')):
            self.write("target.toml", MANIFEST.replace(line, ""))
            self.expect("run target.toml", 254, f"`kubernetes.{key}` is missing", f"--{key}")
        self.assertEqual(self.calls(), [])

    def test_mistakes_in_the_manifest_are_reported_before_kubectl_runs(self):
        for text, phrases in (
            (MANIFEST + "selecter = 'a'", ("target.toml:10", "did you mean `selector`")),
            (MANIFEST + "selector = 'a'", ("either `statefulset` or `selector`",)),
            (MANIFEST.replace('"shop"', '"../x"'), ("not a valid name for a namespace",)),
            ("node.command = ['x']\n" + MANIFEST, ("`node.command` cannot be combined",)),
            ("setup.command = ['x']\n" + MANIFEST, ("`setup` cannot be combined",)),
        ):
            self.write("target.toml", text)
            self.expect("run target.toml", 254, *phrases)
        self.assertEqual(self.calls(), [])

    def test_the_manifest_and_the_backend_must_match(self):
        self.expect_refusal("run target.toml --backend local", 254, "runs on Kubernetes")
        self.expect_refusal("run raft_kv --backend kubernetes", 254, "faultrig init kubernetes")
        self.expect_refusal("run raft_kv --dry-run", 254, "--dry-run needs a manifest")

    def test_a_workload_without_the_label_is_not_touched(self):
        self.set["metadata"]["labels"] = {}
        self.expect_refusal(
            "run target.toml",
            254,
            "kubectl --context test --namespace shop label statefulset db"
            " faultrig/allow-faults=true",
        )

    def test_with_a_selector_every_pod_needs_the_label(self):
        self.write("target.toml", MANIFEST.replace('statefulset = "db"', 'selector = "app=db"'))
        for one in self.pods[:2]:
            one["metadata"]["labels"].update(OPT_IN)
        self.expect_refusal("run target.toml", 254, "pod db-1 does not allow faults")
        self.pods = []
        self.expect_refusal("run target.toml", 254, "the selector `app=db` matches no pod")

    def test_pods_of_another_owner_are_left_out(self):
        self.pods.append(pod(3))
        self.pods[-1]["metadata"]["ownerReferences"] = []
        self.assertNotIn("db-3", self.expect("run target.toml --dry-run", 0))

    def test_objects_of_another_namespace_are_refused(self):
        self.pods[0]["metadata"]["namespace"] = "other"
        self.expect_refusal("run target.toml", 3, "db-2 of namespace other")
        self.leave_agent_pod()["namespace"] = "other"
        self.expect_refusal("clean", 3, "faultrig-1a2b3c4d-1 of namespace other")
        self.set["metadata"]["namespace"] = "other"
        self.expect_refusal("run target.toml", 3, "db of namespace other")

    def test_unsuitable_pods_are_refused(self):
        self.expect_refusal(
            "run target.toml --set kubernetes.statefulset=bd", 254, "no StatefulSet `bd`", "`db`"
        )
        self.expect_refusal("run target.toml --nodes 2", 254, "there are 3 pods")
        self.expect_refusal("run target.toml --faults power", 254, "does not touch volumes")
        self.pods.pop()
        self.expect_refusal("run target.toml", 3, "2 pods instead of 3")
        self.pods[0]["status"].update(
            conditions=[],
            containerStatuses=[
                {"name": "etcd", "state": {"waiting": {"reason": "CrashLoopBackOff"}}}
            ],
        )
        self.expect_refusal("run target.toml", 3, "pod db-2 is not ready (CrashLoopBackOff)")
        self.pods[0]["spec"]["hostNetwork"] = True
        self.expect_refusal("run target.toml", 254, "hostNetwork")

    def test_missing_rights_are_named(self):
        self.write("denied", "create pods --subresource=exec\ndelete pods\n")
        self.expect_refusal(
            "run target.toml --dry-run",
            3,
            "MISSING",
            "may not delete pods, create pods/exec",
            "role.yaml",
        )

    def test_pod_security_is_explained(self):
        self.write(
            "error-of-create", 'pods "x" is forbidden: violates PodSecurity "baseline:latest"'
        )
        self.expect(
            "run target.toml --dry-run",
            3,
            "namespace shop pod-security.kubernetes.io/enforce=privileged",
        )

    def test_an_unreachable_cluster_is_an_error_of_the_environment(self):
        self.write(
            "error-of-get",
            "E1227 00:00:00.1 1 memcache.go:265] noise\nThe connection to the server was refused\n",
        )
        self.assertNotIn("noise", self.expect("run target.toml", 3, "was refused", "cluster-info"))
        self.path = str(self.folder / "nothing")
        self.expect("run target.toml", 3, "install kubectl")

    def test_init_writes_a_manifest_that_can_be_run(self):
        self.set["metadata"]["labels"] = {}
        self.write("error-of-exec", "sh: executable file not found")
        init = "init kubernetes --context test --namespace shop --statefulset db new"
        self.expect(
            init, 0, 'client.protocol = "etcd"', 'image = "busybox"', "label statefulset db"
        )
        schema, *lines = (self.folder / "new/target.toml").read_text().splitlines()
        self.assertEqual(schema, "#:schema ./.faultrig-schemas/manifest.json")
        self.assertLessEqual(len(lines), 10)
        self.expect(init, 254, "exists already")
        self.set["metadata"]["labels"] = OPT_IN
        self.expect("run new/target.toml --dry-run", 0, '"image":"busybox"')

    def test_init_keeps_sql_clients_away_from_replicas(self):
        for port in (3306, 5432):
            for one in self.pods:
                one["spec"]["containers"][0]["ports"] = [{"containerPort": port}]
            init = f"init kubernetes --context test --namespace shop --statefulset db {port}"
            self.expect(init, 0, "client.primary = true", 'workloads = ["set"]')
            self.expect(f"run {port}/target.toml --dry-run", 0)

    def test_init_tests_the_replication_of_each_system(self):
        hosts = 'client.hosts = { "db-0" = "n1", "db-1" = "n2", "db-2" = "n3" }'
        for name, ports, lines in (
            ("nats", [4222], ["client.replicas = 3"]),
            ("sentinel", [6379, 26379], ["client.sentinel", hosts]),
            ("cluster", [6379, 16379], ["client.cluster = true", hosts]),
            ("patroni", [5432, 8008], ["isolate = true"]),
        ):
            for one in self.pods:
                one["spec"]["containers"][0]["ports"] = [{"containerPort": port} for port in ports]
            init = f"init kubernetes --context test --namespace shop --statefulset db {name}"
            self.expect(init, 0, *lines)
            self.expect(f"run {name}/target.toml --dry-run", 0)
        self.pods.pop()
        self.set["spec"]["replicas"] = 2
        self.expect("run patroni/target.toml --dry-run", 254, "needs at least 3 pods")

    def leave_agent_pod(self):
        (self.folder / "runs/dead").mkdir(parents=True)
        self.write(
            "runs/dead/agent-pods.json",
            json.dumps({"context": "test", "namespace": "shop", "run": "1a2b3c4d"}),
        )
        self.pods = [{"metadata": {"name": "faultrig-1a2b3c4d-1", "namespace": "shop"}}]
        return self.pods[0]["metadata"]

    def test_clean_deletes_the_agent_pods_of_a_dead_run_until_they_are_gone(self):
        metadata = self.leave_agent_pod()
        error = self.write("error-of-delete", "connection refused")
        self.expect("clean", 3, "cannot delete the agent pods")
        error.unlink()
        self.assertNotIn("deleted the", self.expect("clean", 3, "1a2b3c4d-1 still exists"))
        terminating = {"metadata": metadata | {"deletionTimestamp": "2026-01-01T00:00:00Z"}}
        self.write("terminating", json.dumps({"items": [terminating]}))
        self.expect("clean", 0, "deleted the agent pod faultrig-1a2b3c4d-1")
        verbs = [call.split()[2] for call in self.calls()]
        self.assertEqual(verbs[-3:], ["delete", "get", "get"])
        for call in self.calls():
            self.assertIn("--selector=faultrig/run=1a2b3c4d", call)
        self.expect("clean", 0, "nothing to clean")


if __name__ == "__main__":
    unittest.main()
