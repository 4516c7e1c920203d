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
orders 2 stuck-in-first-run --duration 3s --set workload.within_ms=1000
expect_output 'grew longer in one control run, and another did not repeat the loss'
orders 2 last-page --duration 4s --set workload.within_ms=1000 --set workload.read_weight=20
expect_output 'only its last page'
# A counter may count the rows of one page.
sed -i 's/^workloads = .*/workloads = ["counter"]/; s|/user-{element}||; s/^answer = .*/answer = "count"/' applications/orders.toml
orders 2 count-to-20 --rate 50 --set workload.quiet_ms=100 --set workload.within_ms=1000
expect_output 'The count stopped at 20'
orders 1 count-to-17 --rate 50 --set workload.quiet_ms=100 --set workload.within_ms=1000
