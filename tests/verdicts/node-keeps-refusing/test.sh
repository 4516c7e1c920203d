# shellcheck shell=bash
# If every node served before the faults, each must serve after them. Naming the leader counts.
require python3
for mode in refuses forgets; do
  expect_exit 1 faultrig run --plan plan.toml --set target.mode=$mode
  expect_output 'INVALID: recovery n3 had served before the faults.* not part of the cluster'
done
