# shellcheck shell=bash
# Every workload notices a replica that accepts no more updates, and passes one that does.
require python3
sed -i '/^convergence/d' target.toml
for workload in queue lock fencing append kafka cache cart; do
  run=(faultrig run --plan plan.toml -w "$workload")
  [ $workload != queue ] || run+=(--set workload.within_ms=1000)
  expect_exit 0 "${run[@]}"
  expect_exit 1 "${run[@]}" --set target.mode=read-only
  expect_output 'INVALID: recovery n2 had served .* earlier, but served none'
done
