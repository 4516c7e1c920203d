# shellcheck shell=bash
# Lost transfers hide among those that a bank ignores for lack of funds, but not in a control run.
require python3
run=(faultrig run ./target.toml --faults none --rate 200 --clients 3 --seed 1 --duration 2s)
expect_exit 2 "${run[@]}" --set target.mode=silent-and-lossy --set workload.within_ms=1000
expect_output 'a control run whose transfers all have funds lost or repeated some'

# Status 500 leaves every decline with an unknown outcome.
expect_exit 2 "${run[@]}" --set target.mode=fails-and-loses-late --set workload.within_ms=1000
expect_output 'a control run whose transfers all have funds lost or repeated some'
expect_exit 0 "${run[@]}" --set target.mode=fails --set workload.within_ms=1000

# A cache hides from each read what the transfers have done.
expect_exit 2 "${run[@]}" --set target.mode=silent-cached-and-lossy --set workload.within_ms=2000
expect_output 'a control run whose transfers all have funds lost or repeated some'
expect_exit 2 faultrig run ./target.toml --faults kill --rate 200 --clients 3 --seed 1 --duration 6s \
  --set target.mode=silent-cached --set workload.within_ms=2000
expect_output 'a control run with the same kills and funded transfers lost or repeated some'
expect_exit 0 "${run[@]}" --set target.mode=silent-cached-frozen --set workload.within_ms=2000
