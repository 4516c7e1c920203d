# shellcheck shell=bash
# A node that was down for most of the run and responds to nothing after it has not passed.
require python3
expect_exit 2 faultrig run --plan plan.toml --set target.mode=deaf
expect_output '3 never responded'
