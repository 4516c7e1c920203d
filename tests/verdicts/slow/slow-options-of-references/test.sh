# shellcheck shell=bash
# Options that slow a correct reference system down extend its time to converge, or turn that check off.
run=(faultrig run --duration 4s --rate 80 --seed 905385)
expect_exit 0 "${run[@]}" dynamo --set target.r=1 --set target.w=1 --set target.handoff_ms=8000 --faults partition-halves
expect_exit 0 "${run[@]}" causal_kv --set target.batch_writes=1 --latency 50ms --faults kill
expect_exit 2 "${run[@]}" dynamo --set target.r=1 --latency 40ms
expect_output 'deadlines after healing were not checked: with r = 1'
expect_exit 0 "${run[@]}" bank_2pc --set target.doubt_ms=20000 --faults pause
expect_output 'deadlines after healing were not checked: doubt_ms'
