# shellcheck shell=bash
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 100 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }

# Old data and quoted numbers are mistakes in the setup.
for workload in append txn long_fork word_count; do
  run 0 $workload correct
  run 2 $workload strings
  expect_output 'return numbers'
done
run 2 append old-data
expect_output 'seems to have old data'

# Transactions that only read do not hide that writes have stopped.
stopped=(faultrig run ./target.toml --rate 100 --seed 1 --set target.mode=writes-stop)
expect_exit 2 "${stopped[@]}" --faults none --duration 6s
expect_output 'stopped at .* without any fault'
expect_exit 2 "${stopped[@]}" --faults pause --duration 15s
expect_output 'did not resume between the faults'

expect_exit 0 faultrig try ./target.toml -w cart
expect_exit 0 faultrig try ./target.toml -w long_fork
expect_exit 0 faultrig try ./target.toml -w word_count
expect_output 'Only a run checks'
