# shellcheck shell=bash
# Options that slow a correct reference system down extend its time to converge, or are refused.
run=(faultrig run --duration 4s --rate 80 --seed 905385)
expect_exit 0 "${run[@]}" dynamo --set target.r=1 --set target.w=1 --set target.handoff_ms=8000 --faults partition-halves
expect_exit 0 "${run[@]}" causal_kv --set target.batch_writes=1 --latency 50ms --faults kill
expect_exit 254 "${run[@]}" dynamo --set target.r=1 --latency 40ms
expect_output 'raise target.hint_ms'
expect_exit 254 "${run[@]}" bank_2pc --set target.doubt_ms=20000
expect_output 'doubt_ms of at most 2000'
