# shellcheck shell=bash
# Maelstrom lets any node answer a client, and its clients use only offsets that they have seen.
require python3
run() { expect_exit "$1" faultrig run python3 node.py "$2" --duration 1500ms --seed 1 "${@:3}"; }
for mode in relays wraps; do
  run 0 $mode -w lin-kv --nodes 3
  expect_output ' 0 unknown'
  expect_no_output 'warnings'
done
log=(-w kafka --nodes 2 --rate 1000 --set workload.quiet_ms=100)
run 0 relays "${log[@]}"
run 0 gaps "${log[@]}"
# The check needs 50 listings, which a busy host does not make in a shorter run.
expect_exit 2 faultrig run python3 node.py forgets --duration 4s --seed 1 "${log[@]}"
expect_output 'none was ever listed'
