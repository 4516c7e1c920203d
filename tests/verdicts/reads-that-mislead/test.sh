# shellcheck shell=bash
# A read that shows each row twice or only nulls, or whose response is compressed, is named.
# shellcheck source=/dev/null
. applications/functions.sh
orders 1 joined --set workload.within_ms=200 --set workload.retries=0 --set workload.read_weight=20
expect_output 'returns a row twice, as a join can'
expect_exit 1 faultrig try ./applications/orders.toml --set target.mode=gzip
expect_output 'compressed with gzip'
orders 3 nulls -w set --duration 8s --rate 100 --set workload.read_weight=10
expect_output 'Check the field that holds .element.'
