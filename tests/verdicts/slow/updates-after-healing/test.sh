# shellcheck shell=bash
# Reads that work do not hide an API, or one replica, that accepts no more orders. A standby never had to.
require python3
expect_exit 1 faultrig run --plan plan.toml --set target.mode=gives-up
expect_output 'INVALID: recovery api-1 had served updates earlier, but served none'
expect_exit 1 faultrig run --plan plan.toml --set target.mode=api-2-gives-up -w set
expect_output 'INVALID: recovery api-2 had served updates earlier'
expect_exit 0 faultrig run --plan plan.toml --set target.mode=standby
expect_exit 1 faultrig run --plan plan.toml --set target.mode=loses-its-index --settle 1s
expect_output 'INVALID: recovery The cluster served no final read'
# A full store has recovered. The run is unknown unless an update completed just after the kill.
faultrig run --plan plan.toml --set target.mode=fills-up >output.txt 2>&1 || [ $? = 2 ] || fail 'a full store is invalid'
expect_no_output 'served none'
# Whatever its error says, a store that fills up without faults has not failed to recover from them.
expect_exit 2 faultrig run --plan plan.toml --set target.mode=has-a-limit -w set
expect_output 'also stopped accepting updates in a control run without faults'
expect_exit 2 faultrig run --plan plan.toml --set target.mode=has-a-limit -w set --attempts 2 --threads 2
expect_output 'also stopped accepting updates in a control run without faults'
