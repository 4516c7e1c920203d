# shellcheck shell=bash
# Old data and quoted numbers are not bugs, and updates that are ignored do not pass.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 4s --rate 150 --clients 2 --seed 1 \
    --workload "$2" --set "target.mode=$3" "${@:4}"
}
for workload in cart kafka; do
  run 2 $workload old-data
  expect_output 'seems to have old data'
done
for workload in cart kafka set; do
  run 2 $workload strings
  expect_output 'only strings'
done
run 2 cart objects
expect_output 'only objects'
run 2 cart pages
expect_output 'stopped at 20 elements'
run 1 cart one-cart
run 0 cart correct --set workload.delete_weight=1
run 2 cart ignores --set workload.delete_weight=1
expect_output 'deletions removed an element'
run 0 kafka correct --set workload.commit_weight=1
run 2 kafka ignores --set workload.commit_weight=1
expect_output 'none was ever listed'
run 2 kafka forgets --set workload.commit_weight=1
expect_output 'listed a committed offset of log'
run 1 register cas-at-most
run 0 register cas
