# shellcheck shell=bash
# One client cannot test mutual exclusion.
require python3
sed -i 's/^nodes = 3/nodes = 1/' target.toml
run=(faultrig run ./target.toml -w lock --faults none --duration 1500ms --rate 60 --seed 1)
expect_exit 2 "${run[@]}" --clients 1
expect_output 'asked for a lock that another one held'
expect_exit 0 "${run[@]}"
