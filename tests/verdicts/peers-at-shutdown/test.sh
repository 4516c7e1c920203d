# shellcheck shell=bash
# Nodes that die because we stop their peer at the end of the run have not crashed during it.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 2s --rate 50 --seed 1
expect_no_output 'traceback'
