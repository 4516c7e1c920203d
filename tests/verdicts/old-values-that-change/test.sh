# shellcheck shell=bash
# Old data stays as it is until it is written.
require python3
run=(faultrig run ./target.toml --faults none --duration 4s --rate 400 --seed 1 --set workload.operations_per_key=30)
expect_exit 0 "${run[@]}"
expect_exit 1 "${run[@]}" --set target.mode=garbage
