# shellcheck shell=bash
# A crash is not blamed on a service if its line uses a variable that the manifest does not set.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 30 --settle 1s)
expect_exit 2 "${run[@]}"
expect_output 'crashed in a line that uses SHOP_SIGNING_KEY'
expect_exit 2 "${run[@]}" --set target.worker=direct
expect_output 'uses SHOP_SALT'
# An optional variable on the same line does not excuse a bug.
expect_exit 1 "${run[@]}" --set target.worker=bug
expect_output 'INVALID: crashes'
