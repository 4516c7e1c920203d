# shellcheck shell=bash
# An error with status 200 has no result, whatever its other fields hold.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
run 0 register outages
run 0 unique_ids outages
run 2 unique_ids codes
expect_output '50001.* may be errors'
run 2 register codes
expect_output '50001.* may be (errors|refusals)'
run 1 register codes,loses
run 0 register php
run 2 register apologizes
expect_output 'went wrong.* may be (errors|refusals)'
run 2 register tears
expect_output 'expected valid JSON'
