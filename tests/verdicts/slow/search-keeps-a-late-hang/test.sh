# shellcheck shell=bash
# The budget ends while a run waits for a node that will never start again.
expect_exit 1 faultrig run ./target.toml --search --threads 1 --faults kill-one --set nemesis.first_ms=200 \
  --set nemesis.duration_ms=300 --set local.speed=1 --duration 2s --rate 30 --budget 30s
expect_output 'a node cannot start'
