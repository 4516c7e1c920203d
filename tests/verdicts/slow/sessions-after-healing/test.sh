# shellcheck shell=bash
# A causal store must accept writes after healing, but no client moves to a node that lacks its own.
require python3
cat >target.toml <<'END'
name = "gossip"
workloads = ["causal_register"]
nodes = 3
node.command = ["python3", "{manifest}/gossip_store.py", "{node}", "{peers}", "{mode}", "0.3"]
options.mode = "correct"
recovery.within = "2s"
END
printf '%s\n' 'run = { target = "./target.toml", duration_ms = 3000, rate = 100, clients = 3, seed = 1 }' \
  'nemesis.script = [{ at_ms = 1000, fault = "partition-one", for_ms = 500, targets = ["n3"] }]' >plan.toml
expect_exit 0 faultrig run --plan plan.toml
python3 - <<'END' || fail "a client moved, or nothing was written after healing"
import json
events = [event for event in map(json.loads, open("runs/latest/history.jsonl")) if "node" in event]
assert len({(event["process"], event["node"]) for event in events}) == len({event["process"] for event in events})
healed = json.load(open("runs/latest/run.json"))["healed"]
assert any(event["f"] == "write" and event["type"] == "ok" and event["time"] > healed for event in events)
END
sed -i 's/fault = "partition-one".*]/fault = "kill-all", for_ms = 100 }]/' plan.toml
expect_exit 1 faultrig run --plan plan.toml --set target.mode=freezes
expect_output 'INVALID: recovery .* had served updates earlier'
