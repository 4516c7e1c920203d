# shellcheck shell=bash
# An API that backs off for 11 s recovers, but not within the 6 s that it promises.
require python3
sed -i '/^recovery/d' target.toml
expect_exit 0 faultrig run --plan plan.toml --set target.mode=backs-off
sed -i '1a progress.within = "6s"' target.toml
expect_exit 1 faultrig run --plan plan.toml --set target.mode=backs-off
expect_output 'INVALID: progress'
