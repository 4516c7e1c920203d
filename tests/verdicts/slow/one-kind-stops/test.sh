# shellcheck shell=bash
# A consistent history is not enough if one kind of request has stopped working.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --nodes 2 --faults none --duration 6s --rate 100 --seed 1 --set "target.mode=$2"; }
run 0 plain
run 2 POST
expect_output '.cas. requests stopped at'
expect_output 'read the logs from that time'
run 2 PUTn2
expect_output '.write. requests to n2 stopped at'
# A leak is no quota.
run 2 files
run 0 quota
# Reads may alternate with errors after a restart, but not for good.
expect_exit 0 faultrig run --plan plan.toml --set target.mode=recovers
expect_exit 2 faultrig run --plan plan.toml --set target.mode=flaps
expect_output 'reads on n1 kept failing after healing'
