# shellcheck shell=bash
# Later writes to the hot keys do not hide a loss, and old data is not an anomaly.
require python3
expect_exit 1 faultrig run --plan plan.toml --set target.mode=memory
expect_output 'INVALID: durability'
expect_exit 0 faultrig run --plan plan.toml --set target.mode=seeded
expect_output 'a key had a value before any write'
expect_exit 0 faultrig run ./target.toml -w delete --set target.mode=seeded --faults none --duration 1s --rate 100
expect_exit 254 faultrig run ./target.toml --consistency durable-writes
expect_output 'list it under .consistency. in the manifest'
