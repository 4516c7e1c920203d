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

refused_cas() {  # refused_cas TEMPLATE HEADERS MESSAGE
  cat >cas.toml <<END
name = "cas"
workloads = ["register"]
node = { command = ["false"], port = 8080 }
client = { protocol = "http", read = "GET /{key}", write = "PUT /{key} {value}", cas = "$1", cas_headers = { $2 } }
END
  expect_exit 254 faultrig run ./cas.toml
  expect_output "$3"
}
refused_cas 'PUT /{key}?if={from} {from}' '' 'client.cas. does not use .to.'
refused_cas 'PUT /0?if={from} {to}' '' 'client.cas. does not use .key.'
refused_cas 'PUT /{key} {to}' '' 'neither .from. nor .etag.'
refused_cas 'PUT /{key} {to}' 'If-Macth = "{etag}"' 'did you mean .If-Match.'
refused_cas 'PUT /{key} {to}' 'If-None-Match = "{etag}"' 'did you mean .If-Match.'
