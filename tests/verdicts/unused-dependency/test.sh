# shellcheck shell=bash
# An API that looks for its database on localhost is not the system that its user means to test.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --settle 2s --rate 30 \
    --set workload.within_ms=500 --set "target.mode=$2" "${@:3}"
}
run 0 correct
expect_no_output 'never exchanged data'
run 2 wrong-address
expect_output 'service api never exchanged data with keys.*give it \{keys.url\}.*localhost:6379'
run 2 wrong-address -w set
expect_output 'service api never exchanged data with keys'
run 3 needs-redis
expect_output 'service api never exchanged data with keys'
# These requests may have no need for it.
run 0 own-keys
expect_output 'service api never exchanged data with keys'
