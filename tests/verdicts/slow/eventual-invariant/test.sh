# shellcheck shell=bash
# A row that a lease holds for 20 s breaks an eventual invariant only if the user has stated a shorter deadline.
run=(faultrig run ./target.toml --clients 3 --rate 40 --duration 1s --faults none --seed 1)
expect_exit 0 "${run[@]}"
expect_exit 1 "${run[@]}" --settle 2s
expect_output 'lease_expires. still returned 1 row'
