# shellcheck shell=bash
# A bank may silently ignore transfers without funds, but not all transfers.
require python3
run=(faultrig run ./target.toml --faults none --duration 4s --rate 100 --seed 1)
expect_exit 0 "${run[@]}"
expect_exit 2 "${run[@]}" --set target.limit=30
expect_output 'balances did not change after'
