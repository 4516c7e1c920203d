# shellcheck shell=bash
# A count that keeps changing before any add is named.
require python3
expect_exit 2 faultrig run ./target.toml -w counter --faults none --duration 3s --seed 1 --set workload.quiet_ms=100 \
  --set target.mode=restless --set 'client.read=GET /count' --set 'client.add=PUT /count/{delta}' --settle 1s
expect_output 'the count kept changing by itself'
