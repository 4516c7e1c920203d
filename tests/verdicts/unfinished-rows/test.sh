# shellcheck shell=bash
# A valid run says what it has left untested: the work on pending rows, and a database that no kill hit.
require python3
run=(faultrig run ./target.toml --duration 3s --rate 50 --seed 1)
expect_exit 0 "${run[@]}" --faults none
expect_no_output 'counted as done|no kill hit'
expect_exit 0 "${run[@]}" --faults kill-one --set 'nemesis.kill.targets=["worker"]' --set target.status=pending
expect_output 'rows counted as done despite a status'
expect_output 'no kill hit queue'
