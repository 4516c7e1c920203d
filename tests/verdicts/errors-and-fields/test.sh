# shellcheck shell=bash
# A Redis error is not a value, a queue's wrong fields are named, and a lock must be released.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 150 --clients 5 --seed 1)
expect_exit 0 "${run[@]}" -w unique_ids
expect_exit 2 "${run[@]}" --set client.dequeue_answer=left
expect_output 'no anomaly if .data. holds the result'
expect_exit 2 "${run[@]}" --set 'client.enqueue=POST /push {"num": {value}}'
expect_output 'names in .client.enqueue'
expect_exit 2 "${run[@]}" -w lock --set workload.locks=1
expect_output 'seem to have no effect'
