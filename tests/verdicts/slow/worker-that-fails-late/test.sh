# shellcheck shell=bash
# A worker that has never worked is not blamed, even if it first fails after the first fault.
require python3
expect_exit 2 faultrig run ./target.toml --faults pause --duration 9s --rate 30 --seed 1
expect_output 'worker crashed and was never seen to work.*settings.json'
