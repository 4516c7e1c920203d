# shellcheck shell=bash
# Clients wait for a count that cannot be read yet, or that earlier jobs are still adding to.
require python3
run=(faultrig run ./target.toml -w counter --faults none --rate 30 --seed 1 --set workload.consistency=linearizable --set workload.quiet_ms=100
  --set 'client.read=GET /count' --set 'client.add=PUT /count/{delta}')
expect_exit 0 "${run[@]}" --duration 3s --set target.mode=warms-up
expect_output 'the counter began at 42'
expect_exit 0 "${run[@]}" --duration 6s --set target.mode=backlog
expect_output 'the counter began at 62'
for status in 500 502; do
  expect_exit 0 "${run[@]}" --duration 3s --set "target.mode=error-$status"
  expect_output 'the counter began at 42'
done
expect_exit 2 "${run[@]}" --duration 2s --set target.mode=unreadable-until-added
expect_output 'No read succeeded before the first add'
# A request without {delta} adds one.
expect_exit 0 "${run[@]}" --duration 2s --set 'client.add=PUT /count'
# `try` reads the count back.
try=(faultrig try ./target.toml -w counter --set 'client.read=GET /count')
expect_exit 0 "${try[@]}" --set 'client.add=PUT /count/{delta}'
