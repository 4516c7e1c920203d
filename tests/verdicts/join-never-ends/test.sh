# shellcheck shell=bash
# A healthy cluster must complete a join once another has worked, unless the manifest may be at fault.
require python3
cat >>target.toml <<'END'
membership.add = { type = "add_member", node = "{node}" }
membership.remove = { type = "remove_member", node = "{node}" }
END
expect_exit 1 faultrig run --plan plan.toml --set target.mode=adds-once
expect_output 'INVALID: recovery n3 could not join the cluster .*a change is in progress'
expect_exit 2 faultrig run --plan plan.toml --set target.mode=not-idempotent
expect_output 'membership.add. may be at fault'
