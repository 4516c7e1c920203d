# shellcheck shell=bash
# An extra row that is unlike all others may be no effect. It hides no other anomaly.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 --set "target.mode=$2" "${@:3}"; }
run 2 correct
expect_output 'in one .deletedAt. is "2027'
run 1 also-charges
expect_output 'Request ([6-9][0-9]|[0-9]{3}) took effect'
run 1 also-loses -w set
