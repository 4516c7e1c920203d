# shellcheck shell=bash
# A setup error quotes what the server said: a page's text, and a value without our own message.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --settle 1s --rate 100 --seed 1 -w set)
expect_exit 3 "${run[@]}" --set target.mode=pages --set 'client.read=GET /rows'
expect_output 'status 404: \[HTML\] No such route'
expect_exit 3 "${run[@]}" --set 'client.read=GET /likes'
expect_output 'expected a list, got 500'
expect_no_output read_ok
