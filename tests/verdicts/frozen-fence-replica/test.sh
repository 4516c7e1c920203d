# shellcheck shell=bash
# A replica behind a fence may lag, but one that has stopped following does not pass.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 8s --rate 100 --clients 4 --set "target.mode=$2"; }
run 0 lagging
run 2 frozen
expect_output 'stopped showing new writes'
