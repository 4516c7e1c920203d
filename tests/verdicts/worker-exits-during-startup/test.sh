# shellcheck shell=bash
# A worker that exits with 0 after each batch is restarted, even if another service was still starting.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 3s --rate 30 --seed 1
[ "$(grep -c '^batch' runs/latest/nodes/worker/log.txt)" -gt 1 ] || fail "the worker was not restarted"
