# shellcheck shell=bash
# A first attempt that fails with "duplicate" was not acknowledged. One that succeeds with it was.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 100 --seed 1)
expect_exit 2 "${run[@]}"
expect_output 'Duplicate entry.* may be refusals'
expect_exit 1 "${run[@]}" --set target.mode=lossy
