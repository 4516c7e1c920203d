# shellcheck shell=bash
# Without [convergence], replicas that disagree get time for their next round of gossip, but not for ever.
require python3
run=(faultrig run ./target.toml -w delete --faults none --duration 1s --rate 100)
expect_exit 0 "${run[@]}" --set target.interval=30
expect_exit 1 "${run[@]}" --set target.interval=3600
expect_output 'INVALID: deleted'
expect_exit 0 "${run[@]/delete/causal_register}" --set target.interval=20
expect_output 'checks .*durability'
expect_exit 1 "${run[@]/delete/causal_register}" --set target.mode=garbles
