# shellcheck shell=bash
# Raft restarts within the process, and logs term 0 before it has read its disk.
expect_exit 0 faultrig run ./target.toml --faults none --duration 2s --rate 30 --seed 1
expect_output 'the term of n1 fell to 0'
