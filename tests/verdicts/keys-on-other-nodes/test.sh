# shellcheck shell=bash
# The final reads follow the redirects of a sharded store.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 3s --rate 150 --seed 1 --settle 3s
