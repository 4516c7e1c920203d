# shellcheck shell=bash
# Every item comes back, but only after the load has ended.
require python3
run=(faultrig run ./target.toml --faults none --duration 24s --rate 20 --set workload.within_ms=40000)
expect_exit 1 "${run[@]}"
expect_exit 0 "${run[@]}" --set target.lease=1000000000
expect_output 'watched for late duplicates for 4[0-9]\.'
