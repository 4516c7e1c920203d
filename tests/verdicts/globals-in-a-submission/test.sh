# shellcheck shell=bash
# A program with global variables is checked as if each start of a node were a new process.
require python3
for jobs in 1 2; do
  expect_exit 0 faultrig grade counter work --item works --seeds 1..3 --jobs "$jobs" --rerun
  expect_output ' 20 of 20 points'
done

# The same holds outside a lab, and its counts do not survive a kill.
expect_exit 0 faultrig init python kit
cp kit/faultrig.py work
expect_exit 0 faultrig run ./target.toml --backend sim --duration 1s --faults none --seeds 1..3
expect_exit 1 faultrig run --plan kill.toml --seed 1
expect_output 'INVALID: counter'
expect_exit 1 faultrig run --plan kill.toml --seeds 1..1
