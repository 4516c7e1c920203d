# shellcheck shell=bash
# One update that succeeds among many server errors is no recovery.
require python3
expect_exit 2 faultrig run --plan plan.toml --set target.status=500
expect_output 'updates on n1 still failed after healing'
# Nor is one read, in a workload that makes few of them.
expect_exit 2 faultrig run --plan plan.toml -w exactly_once --set target.bad_reads=100000
expect_output 'reads on n1 kept failing after healing'
expect_exit 0 faultrig run --plan plan.toml -w exactly_once --set target.bad_reads=12
