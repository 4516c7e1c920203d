# shellcheck shell=bash
# A list that stops at a page size has not lost the other rows.
# shellcheck source=/dev/null
. applications/functions.sh
orders 2 newest-17 --duration 3s --set workload.within_ms=1000 --set workload.read_weight=20
expect_output 'seems to have pages'
orders 1 oldest-20 -w set --rate 50 --set workload.quiet_ms=100 --set workload.whole_reads=true
orders 2 pending --set workload.within_ms=1000 --set workload.read_weight=20
expect_output 'left the list'
orders 2 one-batch --duration 3s --set workload.within_ms=1000 --set workload.read_weight=20
expect_output 'left the list'
