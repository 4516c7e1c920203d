# shellcheck shell=bash
# Neither an error in plain text nor {"acquired": false} acknowledges a request.
require python3
for workload in register lock; do
  expect_exit 0 faultrig run ./target.toml -w $workload --faults none --duration 2s --rate 100 --seed 1
done
expect_exit 0 faultrig try ./target.toml -w lock
expect_exit 1 faultrig try ./target.toml -w lock --set 'client.release=POST /relase/{key}/{owner}'
expect_output 'the .release. request|The .release. request'
