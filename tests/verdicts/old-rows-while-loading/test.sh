# shellcheck shell=bash
# A JSON-lines server with old rows, which is unavailable for its first requests.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 3s --rate 50 --seed 1 --set workload.quiet_ms=100
