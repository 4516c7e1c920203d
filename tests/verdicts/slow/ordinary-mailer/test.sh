# shellcheck shell=bash
# What faultrig itself does to an application, or a wrong address, is not the application's bug.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 8s --rate 30 --seed 1 --set "target.mode=$2" "${@:3}"; }
# Copies bring purged rows back, out of order.
run 2 purges
expect_output 'Rows kept leaving the list'
run 1 drops
# Fast clocks do not shorten the time to start.
run 0 computes --set local.speed=10 --timeout 5s
run 3 miswired --settle 2s
expect_output 'fetch failed'
expect_output 'Setup error'
expect_exit 2 faultrig run --plan jump.toml
expect_output 'local.trap_waits=true'
