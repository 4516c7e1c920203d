# shellcheck shell=bash
# A job that a kill interrupts is never taken again, however late it gets.
require psql
expect_exit 1 faultrig run --plan plan.toml --set target.mode=never-expires
expect_output 'still returned'
