# shellcheck shell=bash
# Late updates are awaited with every kind of client, and for as long as `convergence.within` says.
require python3
run=(faultrig run ./target.toml --faults none --rate 60 --clients 1 --seed 1)
expect_exit 0 "${run[@]}" --duration 6s --set target.delay=4
expect_exit 0 "${run[@]}" --duration 2s --set target.delay=15 -w counter
# A count that lags behind negative deltas is too high.
expect_exit 0 faultrig run ./target.toml --faults none --rate 60 --clients 1 --seed 2 --duration 2s \
  --set target.delay=15 -w counter --set workload.negative=true
echo 'convergence.within = "20s"' >>target.toml
expect_exit 0 "${run[@]}" --duration 6s --set target.delay=4
expect_exit 0 "${run[@]}" --duration 2s --set target.delay=15 -w counter
expect_exit 1 "${run[@]}" --duration 2s --set target.mode=drops
expect_output 'INVALID: total-queue'
