# shellcheck shell=bash
# The release of a free lock does not show that the request works.
require python3
expect_exit 3 faultrig run ./target.toml --duration 12s --seed 1
expect_output 'the .release. request .* never worked'
