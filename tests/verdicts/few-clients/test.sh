# shellcheck shell=bash
# The final phase covers every node, also if there are fewer clients.
require python3
short=(--faults none --duration 1s --rate 60 --seed 1 --clients 2 --settle 2s)
expect_exit 0 faultrig run ./queue.toml "${short[@]}"
expect_exit 0 faultrig run ./set.toml "${short[@]}"
expect_no_output 'had no client'
expect_exit 2 faultrig run ./set.toml "${short[@]}" --set target.listed=n2,n3
expect_output 'ever sent n1 a request'
