# shellcheck shell=bash
# A permanent redirect is named before the first fault, even if no request ever works.
require python3
expect_exit 3 faultrig run ./target.toml --seed 1
expect_output 'with a final slash'
expect_output 'faults none'
