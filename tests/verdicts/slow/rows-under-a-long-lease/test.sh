# shellcheck shell=bash
# Only the invariant sees the worker's jobs. Those that a kill interrupts are leased for an hour.
require psql
expect_exit 2 faultrig run --plan plan.toml
expect_output 'rows seem to wait for a long lease'
# The default `within_ms` of a set is no deadline either.
sed -i 's/"delivery"/"set"/' target.toml
expect_exit 2 faultrig run --plan plan.toml
expect_output 'rows seem to wait for a long lease'
