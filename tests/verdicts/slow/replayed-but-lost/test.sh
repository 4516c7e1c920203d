# shellcheck shell=bash
# The retry of a lost order gets the same response as copies of accepted orders.
require python3
run=(faultrig run ./target.toml --faults none --duration 5s --rate 80)
expect_exit 1 "${run[@]}"
expect_exit 0 "${run[@]}" --set target.mode=forgets
for unaccepted in client.add_answer=n target.status=422; do
  expect_exit 2 "${run[@]}" --set "$unaccepted"
  expect_output 'declined as a duplicate'
  expect_exit 0 "${run[@]}" --set "$unaccepted" --set target.mode=forgets
done
