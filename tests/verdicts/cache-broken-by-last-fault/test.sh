# shellcheck shell=bash
# A fault that ends with the run can still break a cache.
require python3
expect_exit 1 faultrig run --plan plan.toml --set target.mode=forgets
expect_output 'INVALID: freshness'
expect_exit 0 faultrig run --plan plan.toml
