# shellcheck shell=bash
# Copies are sent on purpose, one after the other and then at the same time.
# shellcheck source=/dev/null
. applications/functions.sh
orders 1 no-keys
expect_output 'copy of an accepted request was not recognized'
orders 1 check-then-insert
expect_output 'arrived at the same time'
orders 0 no-keys --set workload.retries=0 --set workload.within_ms=1000
