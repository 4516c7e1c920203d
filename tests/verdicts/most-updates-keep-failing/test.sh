# shellcheck shell=bash
# One update that succeeds among many server errors is no recovery.
require python3
expect_exit 2 faultrig run --plan plan.toml --set target.status=500
expect_output 'updates on n1 still failed after healing'
