# shellcheck shell=bash
# A node that was down for most of the run and responds to nothing after it has not passed.
require python3
expect_exit 2 faultrig run --plan plan.toml --set target.mode=deaf
expect_output '3 never responded'
# Nor has one that responds, but no longer finds its data, whether or not it was read before the kill.
sed -i '/^workload.readers/d' target.toml
sed -i 's/at_ms = 100/at_ms = 2000/; s/for_ms = 2500/for_ms = 200/' plan.toml
expect_exit 2 faultrig run --plan plan.toml -w set --set target.mode=finds-nothing
expect_output 'n3 could not be read after healing'
expect_output 'node logs may show'
