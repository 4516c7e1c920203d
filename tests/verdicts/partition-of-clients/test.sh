# shellcheck shell=bash
# Clients that were cut off only from a node that they never use are next cut off from all.
require python3
cat >plan.toml <<END
run = { target = "./target.toml", duration_ms = 3000, rate = 100, seed = 1 }
nemesis.script = [
  { at_ms = 300, fault = "partition-clients", for_ms = 300, targets = ["db"] },
  { at_ms = 900, fault = "partition-clients", for_ms = 700 },
]
END
expect_exit 0 faultrig run --plan plan.toml
grep -qE 'cannot reach (api db|db api).*packets? dropped' runs/latest/faults.jsonl || fail "the second one missed too"
