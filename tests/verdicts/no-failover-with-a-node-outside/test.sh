# shellcheck shell=bash
# The node that waits outside for `join` does not turn off the check of progress.
require python3
sed -i "s/^nodes = 3/nodes = 5/" target.toml
cat >>target.toml <<'END'
progress.within = "6s"
membership.add = { type = "add_member", node = "{node}" }
membership.remove = { type = "remove_member", node = "{node}" }
END
cat >plan.toml <<'END'
run = { target = "./target.toml", duration_ms = 15000, rate = 20, seed = 1, timeout_ms = 1500 }
nemesis.script = [
  { at_ms = 1500, fault = "partition-one", for_ms = 12000, targets = ["n1"] },
  { at_ms = 14000, fault = "join", for_ms = 500 },
]
END
expect_exit 1 faultrig run --plan plan.toml
expect_output 'INVALID: progress'
