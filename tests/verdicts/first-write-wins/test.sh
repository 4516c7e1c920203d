# shellcheck shell=bash
# One server that ends with overwritten values does not pass, unless the plan allows lost writes.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1500ms --rate 200 --seed 1 "${@:2}"; }
run 0
run 2 --set target.mode=drops
expect_output 'acknowledged write may be lost'
run 1 --set target.mode=drops --set workload.durable_writes=true
run 0 --set target.mode=drops --set workload.durable_writes=false
