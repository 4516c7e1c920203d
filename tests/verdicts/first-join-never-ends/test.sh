# shellcheck shell=bash
# A join that has never worked is blamed on the system only if it has worked in other runs.
require python3
cat >>target.toml <<'END'
membership.add = { type = "add_member", node = "{node}" }
membership.remove = { type = "remove_member", node = "{node}" }
END
expect_exit 2 faultrig run --plan plan.toml --set target.mode=never-adds
expect_output 'membership.add. has never worked'
expect_exit 1 faultrig run --plan plan.toml --set target.mode=never-adds --set nemesis.membership_works=true
