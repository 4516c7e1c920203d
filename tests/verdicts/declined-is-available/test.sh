# shellcheck shell=bash
# A compare-and-set that meets another value has been served.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 2s --rate 50 --availability total
expect_output '[1-9][0-9]* failed'
