# shellcheck shell=bash
# A command that only says what it was trying to do does not show that the cluster is stuck.
require python3
cat >>target.toml <<'END'
options.text = ""
membership.add = ["python3", "{manifest}/add.py", "{port}", "{text}"]
membership.remove = { type = "remove_member", node = "{node}" }
END
run=(faultrig run --plan plan.toml --set target.mode=not-idempotent)
expect_exit 1 "${run[@]}" --set 'target.text=Status: joining cluster'
expect_output 'INVALID: recovery n3 could not join the cluster'
expect_exit 2 "${run[@]}" --set 'target.text=Appending n3 to the peers. Error joining: already a member'
expect_output 'membership.add. may be at fault'
