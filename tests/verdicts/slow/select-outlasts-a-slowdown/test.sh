# shellcheck shell=bash
# The run returns to normal speed during a select(), which must neither end early nor forget its descriptors.
expect_exit 0 faultrig run ./target.toml --faults none --duration 5s --rate 10 --settle 80s \
  --set workload.quiet_ms=40000 --set local.speed=10
grep -q slowed_down runs/latest/run.json
grep -q 'woken by the pipe' runs/latest/nodes/n1/log.txt
