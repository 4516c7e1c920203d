# shellcheck shell=bash
# A duplicate may raise a quantity, and a label may group the digits of its number.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --seed 1 --set "target.mode=$2" "${@:3}"; }
run 2 adds-up --duration 2s --rate 150
expect_output 'has one row, but its .quantity. is [2-9]'
run 2 varies-and-adds-up --duration 2s --rate 300
expect_output 'at most 3 for the requests that were sent once'
run 0 varies --duration 2s --rate 300
run 2 charges-again --duration 1s --rate 150
expect_output 'at most 9.99'
run 0 counts-attempts --duration 1s --rate 150
run 0 commas --duration 4s --rate 600
