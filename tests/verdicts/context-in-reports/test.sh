# shellcheck shell=bash
# `try` quotes the exception behind a status 500, and a story says what its counts are relative to.
require python3
expect_exit 1 faultrig try ./target.toml -w register
expect_output "The node logged: KeyError: 'val'"
expect_exit 1 faultrig run ./target.toml -w counter --faults none --duration 2s --seed 1 \
  --set 'client.read=GET /count'
expect_exit 0 cat runs/latest/story.txt
expect_output 'The counter began at 500'
