# shellcheck shell=bash
# A wait that outlasts its timeout because the kernel knows nothing of a clock jump is no bug.
require python3
expect_exit 2 faultrig run --plan plan.toml
expect_output 'local.trap_waits=true'
expect_exit 0 faultrig run --plan plan.toml --set local.trap_waits=true
# A watchdog that reads the wall clock is one.
expect_exit 1 faultrig run --plan plan.toml --set target.clock=time
expect_output 'control runs confirmed'
