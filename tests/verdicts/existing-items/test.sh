# shellcheck shell=bash
# Old items of a queue, a count that only one replica has yet, old values in a column of floats, and IDs that look like floats.
require python3
run=(faultrig run ./target.toml --faults none --rate 50 --seed 1)
expect_exit 0 "${run[@]}" -w queue --nodes 1 --duration 1s --set 'client.enqueue=POST /queue/{value}' --set 'client.dequeue=POST /queue'
expect_output 'the queue held 5 items before the run'
expect_exit 0 "${run[@]}" -w counter --nodes 2 --duration 4s --set workload.quiet_ms=100 --set 'client.add=POST /count/{delta}' --set 'client.read=GET /count'
expect_output 'the counter began at 1000'
expect_exit 0 "${run[@]}" --nodes 1 --duration 1s
expect_output 'a key had a value before any write'
expect_exit 0 "${run[@]}" -w unique_ids --nodes 1 --duration 1s --set 'client.generate=POST /id'
