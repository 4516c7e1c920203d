# shellcheck shell=bash
# Of three nodes, one is kept outside for `join`. It comes back so that another can leave.
require python3
cat >>target.toml <<'END'
membership.add = { type = "add_member", node = "{node}" }
membership.remove = { type = "remove_member", node = "{node}" }
END
cat >plan.toml <<'END'
run = { target = "./target.toml", duration_ms = 7000, rate = 60, clients = 3, seed = 1 }
nemesis.script = [
  { at_ms = 500, fault = "join", for_ms = 1500 },
  { at_ms = 3000, fault = "leave", for_ms = 3500, targets = ["n2"] },
]
END
expect_exit 0 faultrig run --plan plan.toml
expect_output 'took effect: .*1 leave'
