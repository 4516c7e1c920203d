# shellcheck shell=bash
# If all requests have the same idempotency key, the application rightly applies only the first.
# shellcheck source=/dev/null
. applications/functions.sh
for whole in true false; do
  orders 2 one-key --set workload.within_ms=1000 --set workload.whole_reads=$whole
  expect_output 'its own idempotency key'
done
