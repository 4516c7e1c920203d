# shellcheck shell=bash
# Concurrent runs that use one database file read each other's writes. That is no anomaly of the system.
require python3
run=(faultrig run ./target.toml --faults none --duration 4s --rate 100 --attempts 2 --threads 2)
expect_exit 2 "${run[@]}"
expect_output 'seem to have used .*/items.db'
expect_exit 1 "${run[@]}" --set target.file=:memory:
