# shellcheck shell=bash
# Failed adds hide repeated ones. The control run must lose the replies of the store, not of the API.
require python3
run=(faultrig run ./target.toml --faults link-reset --duration 6s --rate 60 --seed 1 --timeout 3s)
expect_exit 0 "${run[@]}"
grep -q 'api -> store' runs/latest/controls/latest/faults.jsonl
expect_exit 1 "${run[@]}" --set target.mode=repeats
expect_output 'INVALID: counter'
