# shellcheck shell=bash
# A node that outlives SIGTERM gets a warning, and one that stops does not.
require python3
sed -i '/^recovery.within/d' target.toml
expect_exit 0 faultrig run --plan plan.toml --set target.mode=ignores-sigterm
expect_output 'n3 was still running [0-9]+ s after SIGTERM'
expect_exit 0 faultrig run --plan plan.toml
expect_no_output 'still running'
