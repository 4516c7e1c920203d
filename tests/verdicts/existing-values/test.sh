# shellcheck shell=bash
# What was there before the run is not a value that nobody wrote, but a constant answer is still wrong.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 100 --seed 1)
expect_exit 0 "${run[@]}"
expect_output 'a key had a value before any write'
expect_exit 0 "${run[@]}" --set target.mode=zero-by-default
expect_exit 1 "${run[@]}" --set target.mode=constant
expect_exit 0 "${run[@]}" -w counter --set target.mode=text --set workload.consistency=linearizable --set 'client.read=GET /count' --set 'client.add=PUT /count/{delta}'
expect_output 'the counter began at 42'

# Nor is a mistake in the manifest the system's fault.
expect_exit 3 "${run[@]}" --set target.mode=strict --set 'client.read=GET /old/{key}'
expect_output 'from another path'
expect_exit 3 "${run[@]}" --set 'client.write=PATCH /{key}/{value}'
expect_output 'status 501'
expect_exit 3 "${run[@]}" --set client.port=8081 --settle 1s
expect_output 'Connection refused. Check the port'
