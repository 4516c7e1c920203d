# shellcheck shell=bash
# Status 403 for every update is no service. With status 401, the clients' credentials may be at fault.
require python3
expect_exit 1 faultrig run --plan plan.toml --set target.mode=forbidden-after-restart
expect_output 'INVALID: recovery .* status 403'
expect_exit 3 faultrig run --plan plan.toml --set target.mode=unauthorized-after-restart
expect_output 'Cannot log in to n1'
expect_exit 1 faultrig run --plan plan.toml --set target.mode=missing-after-restart
expect_output 'INVALID: recovery .* status 404'
# A plain write has no condition that could fail.
expect_exit 1 faultrig run --plan plan.toml --set target.mode=conflict-after-restart
expect_output 'INVALID: recovery .* status 409'
