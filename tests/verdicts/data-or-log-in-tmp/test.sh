# shellcheck shell=bash
# A control run in which /tmp survives restarts tells data there from a mere log.
require python3
expect_exit 2 faultrig run --plan plan.toml
expect_output 'seems to keep its data in /tmp/log'
expect_output 'survives restarts did not repeat the anomaly'
expect_exit 1 faultrig run --plan plan.toml --set target.mode=only-logs
expect_output 'a control run in which /tmp/log survives restarts also showed'
