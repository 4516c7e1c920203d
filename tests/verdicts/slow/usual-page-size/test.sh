# shellcheck shell=bash
# A list that stops at a page size has not lost the other rows, unless it can grow longer.
# shellcheck source=/dev/null
. applications/functions.sh
orders 2 oldest-20 --duration 3s --set workload.within_ms=1000 --set workload.read_weight=20
expect_output 'seems to have pages'
orders 2 oldest-20 -w set --rate 50 --set workload.quiet_ms=100
expect_output 'seems to have pages'
orders 2 oldest-20 -w set --rate 50 --set workload.quiet_ms=100 --consistency linearizable
expect_output 'seems to have pages'
orders 1 stuck-after-20 --duration 3s --set workload.within_ms=1000
expect_output 'grew longer'
