# shellcheck shell=bash
# A bank that resets its balances at each restart does not pass, however it declines transfers.
require python3
run=(faultrig run ./target.toml --faults kill --rate 60 --duration 10s --seed 1 --set workload.within_ms=2000)
expect_exit 0 "${run[@]}"
expect_exit 0 "${run[@]}" --set target.mode=stale
expect_exit 0 "${run[@]}" --set target.mode=tells
expect_exit 2 "${run[@]}" --set target.mode=forgets
expect_output 'lost or repeated'
expect_exit 1 "${run[@]}" --set target.mode=tells-forgets
