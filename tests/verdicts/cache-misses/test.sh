# shellcheck shell=bash
# A miss is no old value, and only the user knows whether it is allowed. It hides no stale read.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 "${@:2}"; }
run 2
expect_output 'some found none; set .workload.misses.'
run 0 --set workload.misses=true
run 1 --set workload.misses=false
run 1 --set target.mode=evicts-and-stale
run 1 --set target.mode=evicts-and-stale --set workload.misses=true
run 1 --set target.mode=keeps-absence
