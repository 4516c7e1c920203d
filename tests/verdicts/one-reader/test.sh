# shellcheck shell=bash
# The reads of one node say nothing about convergence.
require python3
expect_exit 2 faultrig run ./target.toml --faults none --duration 1s --rate 60 --seed 1
expect_output '[Aa]ll clients use n1; list the replicas'
