# shellcheck shell=bash
# Neither a rate limit nor a compare-and-set that stops working allows a verdict.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 3s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
run 2 register throttles --settle 1s
expect_output "limits the clients' rate"
run 2 register jams --clients 2
expect_output 'No cas succeeded after'
