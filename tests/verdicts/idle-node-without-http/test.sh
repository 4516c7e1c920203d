# shellcheck shell=bash
# A node that never works is named also if its errors have no HTTP status. A follower need not work.
require python3
run=(faultrig run ./target.toml --faults none --duration 3s --rate 200 --seed 1 --settle 2s)
expect_exit 0 "${run[@]}"
expect_output 'n2 never served a request'
expect_exit 0 "${run[@]}" --set 'target.error=not the leader'
expect_no_output 'never served a request'
