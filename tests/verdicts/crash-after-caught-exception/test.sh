# shellcheck shell=bash
# The crash is named after the exception that killed the node, and the caught one is still shown,
# ahead of the routine errors that came before it.
expect_exit 1 faultrig run ./target.toml --faults none --duration 3s --settle 1s --rate 20
expect_output 'n1 crashed: AssertionError: the log has a gap'
expect_output "KeyError: 'optional'"
