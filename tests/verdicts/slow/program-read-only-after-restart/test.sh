# shellcheck shell=bash
# A program without a manifest also has to accept updates after healing.
require python3
run() {
  expect_exit "$1" faultrig run "$(command -v python3)" node.py "$2" -w g-set --nodes 1 --seed 1 \
    --duration 3s --settle 2s --plan plan.toml
}
run 0 correct
run 1 read-only
expect_output 'INVALID: recovery n0 had served updates earlier, but served none'
