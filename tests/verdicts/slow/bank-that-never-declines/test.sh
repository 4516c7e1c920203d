# shellcheck shell=bash
# Lost transfers hide among those that a bank ignores for lack of funds, but not in a control run.
require python3
run=(faultrig run ./target.toml --faults none --rate 200 --clients 3 --seed 1 --duration 2s)
expect_exit 2 "${run[@]}" --set target.mode=silent-and-lossy --set workload.within_ms=1000
expect_output 'a control run whose transfers all have funds points to a bug'

# Status 500 leaves every decline with an unknown outcome.
expect_exit 2 "${run[@]}" --set target.mode=fails-and-loses-late --set workload.within_ms=1000
expect_output 'a control run whose transfers all have funds points to a bug'
expect_exit 0 "${run[@]}" --set target.mode=fails --set workload.within_ms=1000
