# shellcheck shell=bash
# A compare-and-set that meets another value has been served, also if the client cannot tell.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 100 --seed 1 --set workload.cas_weight=20
  --availability total --timeout 10s)
expect_exit 0 "${run[@]}"
expect_exit 0 "${run[@]}" --set target.mode=conflict
grep -q precondition-failed runs/latest/history.jsonl
