# shellcheck shell=bash
# A list that stops at a page size has not lost the other rows.
# shellcheck source=/dev/null
. applications/functions.sh
for mode in newest-17 oldest-20; do
  orders 2 $mode --duration 3s --set workload.within_ms=1000 --set workload.read_weight=20
  expect_output 'seems to have pages'
done
orders 2 oldest-20 -w set --rate 50 --set workload.quiet_ms=100
expect_output 'seems to have pages'
orders 1 oldest-20 -w set --rate 50 --set workload.quiet_ms=100 --set workload.whole_reads=true
orders 2 oldest-20 -w set --rate 50 --set workload.quiet_ms=100 --consistency linearizable
expect_output 'seems to have pages'
