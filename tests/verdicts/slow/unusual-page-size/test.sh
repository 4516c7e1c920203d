# shellcheck shell=bash
# A list that stops at the same length after a restart has pages. One that grows again was stuck.
# shellcheck source=/dev/null
. applications/functions.sh
orders 2 oldest-17 --set workload.within_ms=1000
expect_output 'also stopped at 17 elements in a control run'
orders 2 oldest-17 -w set --rate 50 --set workload.quiet_ms=100
expect_output 'also stopped at 17 elements in a control run'
orders 1 stuck-after-17 --set workload.within_ms=1000
sed -i '1a consistency = ["linearizable"]' applications/orders.toml
orders 2 oldest-17 -w set --rate 50 --set workload.quiet_ms=100
expect_output 'also stopped at 17 elements in a control run'
