# shellcheck shell=bash
# A system has not recovered if it declines every new element, whatever its status says.
require python3
expect_exit 1 faultrig run --plan plan.toml --set target.status=409
expect_output 'INVALID: recovery .* status 409'
