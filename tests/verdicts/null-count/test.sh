# shellcheck shell=bash
# The amount is sent under a wrong name, so the count becomes null.
require python3
expect_exit 2 faultrig run ./target.toml --faults none --duration 2s --rate 80 --settle 2s
expect_output 'count became null'
expect_exit 1 faultrig try ./target.toml
expect_output 'changed by -4200'
expect_exit 0 faultrig try ./target.toml --set 'client.add=POST /count {"d":{delta}}'
