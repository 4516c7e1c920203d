# shellcheck shell=bash
# The allowed staleness is longer than the run, which must still replace a cached value and outwait it.
require python3
expect_exit 0 faultrig run ./target.toml --faults pause --duration 8s --rate 40
expect_exit 1 faultrig run ./target.toml --faults none --duration 8s --rate 40 --set target.ttl=1000
