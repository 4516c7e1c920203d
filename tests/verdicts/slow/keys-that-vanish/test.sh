# shellcheck shell=bash
# The first deletes remove another key too. Those keys are gone anyway by the final reads.
require python3
run=(faultrig run ./target.toml --faults none --duration 8s --rate 300 --seed 1)
expect_exit 2 "${run[@]}" --set target.mode=deletes-others
expect_output 'had been written and not deleted'
expect_exit 0 "${run[@]}"
expect_exit 0 "${run[@]}" --set target.mode=late
