# shellcheck shell=bash
# What was there before the run is not a value that nobody wrote, but a constant answer is still wrong.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 100 --seed 1)
expect_exit 0 "${run[@]}"
expect_output 'a key had a value before any write'
expect_exit 0 "${run[@]}" --set target.mode=zero-by-default
expect_exit 0 "${run[@]}" --set target.mode=zero-16-bits
expect_exit 1 "${run[@]}" --set target.mode=leaks
expect_exit 0 faultrig run ./target.toml --faults none --duration 3s --rate 50 --seed 1 --set target.mode=warms-up
expect_exit 1 "${run[@]}" --set target.mode=constant
expect_exit 0 "${run[@]}" -w counter --set target.mode=text --set workload.consistency=linearizable --set 'client.read=GET /count' --set 'client.add=PUT /count/{delta}'
expect_output 'the counter began at 42'
expect_exit 0 "${run[@]}" --set target.mode=later-keys
expect_exit 0 "${run[@]}" --set target.mode=earlier-run
expect_exit 0 "${run[@]}" --set target.mode=narrow
expect_exit 1 "${run[@]}" --set target.mode=narrow-write-once
expect_exit 0 faultrig try ./target.toml --set target.mode=narrow
