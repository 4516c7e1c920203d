# shellcheck shell=bash
# `try` passes a worker that runs once a minute, and still fails a read of the wrong list.
require python3
expect_exit 0 faultrig try ./target.toml
expect_output 'worker logged: ERROR no module named metrics .*runs on a schedule.*work as expected'
expect_exit 1 faultrig try ./target.toml --set 'client.read=GET /other'
expect_output 'No read returned anything'
