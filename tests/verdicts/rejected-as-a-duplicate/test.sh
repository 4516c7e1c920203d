# shellcheck shell=bash
# If a proxy repeats a request, the system is right to say that it exists already.
# shellcheck source=/dev/null
. applications/functions.sh
orders 0 repeats-and-says-so -w set
orders 0 repeats-with-a-conflict --set workload.within_ms=500
expect_exit 0 faultrig check runs/latest
orders 1 repeats-with-any-error --set workload.within_ms=500
expect_output 'took effect, although it was rejected'
# An API that recognizes no copy at all may be missing a header.
orders 1 no-keys --duration 3s --rate 150
expect_output 'client.add_headers'
