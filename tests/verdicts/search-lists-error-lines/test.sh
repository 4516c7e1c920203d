# shellcheck shell=bash
# A search lists the errors that are logged only under faults, once each.
require python3
sed -i '/^recovery.within/d' target.toml
expect_exit 0 faultrig run --plan plan.toml --search --seeds 1..2 --set local.speed=1 --set target.mode=logs-an-error
expect_output 'log errors 2 runs: .* is beyond the synced index'
expect_no_output 'open files'
