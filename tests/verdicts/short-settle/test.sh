# shellcheck shell=bash
# The last reads come after the wait for convergence, however short --settle is.
require python3
run=(faultrig run ./target.toml --faults none --duration 1500ms --rate 60 --seed 1)
expect_exit 0 "${run[@]}" --settle 1s
expect_exit 0 "${run[@]}" --settle 2s --set workload.quiet_ms=4000
expect_output 'checks .*convergence'
# A node that declines reads keeps the first round going until its end.
expect_exit 0 "${run[@]}" --settle 1s --set target.mode=standby
