# shellcheck shell=bash
# Carts get time to converge even if the manifest has no [convergence].
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 5s --rate 30 --clients 2 --seed 1
