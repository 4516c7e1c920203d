# shellcheck shell=bash
# The kill that erased the orders came long after the first of them.
# shellcheck source=/dev/null
. applications/functions.sh
kill_api_at 4000
expect_exit 1 faultrig run --plan plan.toml -w delivery --set target.mode=orders-in-memory
expect_output 'Then api .*killed'
expect_no_output outbox
