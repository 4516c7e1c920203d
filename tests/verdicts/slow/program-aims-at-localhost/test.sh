# shellcheck shell=bash
# A client program that is given its own host's address is a mistake in the setup.
require python3
expect_exit 3 faultrig run ./target.toml --duration 6s --rate 50 --clients 2
expect_output "names the client's own host"
expect_no_output 'flushes'
