# shellcheck shell=bash
# Unknown outcomes make up for the losses, so the control run must last until the bug begins.
require python3
expect_exit 1 faultrig run ./target.toml --faults kill-one --duration 12s --rate 100 --seed 1 \
  --set nemesis.first_ms=1000 --set nemesis.duration_ms=100 --set nemesis.interval_ms=60000
expect_output 'control run without faults showed .counter'
