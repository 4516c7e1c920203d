# shellcheck shell=bash
# A replica whose last positions are still in a buffer has not stayed behind.
require python3
printf '%s\n' '[catch_up]' "log = 'applied index (\d+)'" >>target.toml
run=(faultrig run ./target.toml --faults none --duration 2s --rate 40)
expect_exit 2 "${run[@]}" --set target.mode=buffered
expect_output 'n3 last logged position 21, .* its log seems to be buffered'
expect_exit 1 "${run[@]}" --set target.mode=stuck
expect_output 'n3 did not catch up'
expect_exit 2 "${run[@]}" --set target.mode=sparse
expect_output 'last logged position 70, .* buffered or sparse'
