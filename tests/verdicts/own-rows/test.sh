# shellcheck shell=bash
# The rows "admin1" and "2" were there before, so they are not effects of requests 1 and 2.
# shellcheck source=/dev/null
. applications/functions.sh
orders 0 own-rows --set workload.within_ms=1000
expect_output 'watched for late duplicates for 1 s'
orders 0 own-rows -w set --set 'client.add=POST /orders/{element}'
# No workload of this manifest could test a consistency model.
sed 's/^workloads = .*/workloads = ["delivery"]\nconsistency = ["linearizable"]/' applications/orders.toml >applications/strict.toml
run_application strict 0 correct --set workload.within_ms=1000
expect_output '.consistency. was not checked'
