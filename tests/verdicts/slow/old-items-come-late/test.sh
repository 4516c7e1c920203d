# shellcheck shell=bash
# Old data that the first reads cannot get is no anomaly. A value that replaces a new one still is.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 60 --seed 1 --set "target.mode=$2" "${@:3}"; }
run 0 text
expect_no_output 'the queue held'
run 0 backlog
expect_output 'the queue was not empty when the load began'
run 2 delayed
expect_output '1 item came out that no client sent, such as 900001'
run 1 corrupts
run 2 loads-late -w counter
expect_output 'The count jumped from 0 to 10.. at .*, and then followed the adds'
run 1 doubles -w counter
