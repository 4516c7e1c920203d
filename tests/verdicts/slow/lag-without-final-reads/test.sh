# shellcheck shell=bash
# Without final reads, missing items are lost only if the system shows the others at once.
require python3
run=(faultrig run ./target.toml --faults none --duration 3s --rate 60 --seed 1 --set workload.final_reads=false)
for workload in "set" "queue --set workload.dequeue_weight=4"; do
  # shellcheck disable=SC2086
  expect_exit 2 "${run[@]}" -w $workload
  expect_output 'may only be late'
  # shellcheck disable=SC2086
  expect_exit 1 "${run[@]}" -w $workload --set target.mode=drops
done
