# shellcheck shell=bash
# `recovery.within` holds even if it is shorter than --settle.
require python3
expect_exit 0 faultrig run --plan plan.toml
expect_exit 1 faultrig run --plan plan.toml --set target.delay=12
expect_output 'still refused connections 4.000 s after'
