# shellcheck shell=bash
# Python's asyncio closes the connection without an alert if a client has no certificate.
require python3 openssl
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=n1 \
  -keyout node.key -out node.pem 2>openssl.log
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 50 "${@:2}"; }
run 3
expect_output 'client.cert_file'
run 0 --set client.cert_file=node.pem --set client.key_file=node.key
