# shellcheck shell=bash
# The load may begin before a worker has subscribed. That excuses only the first requests.
require python3
run=(faultrig run ./target.toml --faults none --duration 8s --rate 40 --seed 1)
expect_exit 2 "${run[@]}"
expect_output 'worker may not have been ready'
expect_exit 1 "${run[@]}" --set target.mode=loses
echo 'ready.log = "subscribed"' >>target.toml
expect_exit 0 "${run[@]}"
