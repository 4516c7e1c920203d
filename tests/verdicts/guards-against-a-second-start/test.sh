# shellcheck shell=bash
# A restarted process has a new ID, and may wait for its predecessor's lease to end.
require python3
expect_exit 0 faultrig run --plan plan.toml --set target.mode=lease
[ -w /proc/sys/kernel/ns_last_pid ] || exit 77
expect_exit 0 faultrig run --plan plan.toml --set target.mode=pid-file
