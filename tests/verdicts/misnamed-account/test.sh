# shellcheck shell=bash
# A server that does not know the name of an account's field takes account 0, as Go's JSON decoder does.
require python3
for side in from to; do
  expect_exit 2 faultrig run ./target.toml --faults none --rate 200 --clients 3 --seed 1 --duration 2s \
    --set workload.within_ms=1000 --set target.mode=no-$side
  expect_output "goes $side account 0"
done
