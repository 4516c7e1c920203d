# shellcheck shell=bash
# A forgotten placeholder or the wrong field is a mistake in the manifest, whatever the application does.
# shellcheck source=/dev/null
. applications/functions.sh
orders 254 correct --set 'client.add=POST /orders/1'
expect_output 'client.add. does not use .element.'
orders 254 correct -w cache --set 'client.write=PUT /orders/{key}/{value}'
expect_output 'client.read. does not use .key.'
for workload in exactly_once set; do
  orders 3 correct -w $workload --set 'client.answer=orders.*.row' --duration 8s
  expect_output 'seems to hold row IDs'
done
expect_exit 1 faultrig try ./applications/orders.toml --set client.answer=orders
expect_output 'expected a list of numbers'
