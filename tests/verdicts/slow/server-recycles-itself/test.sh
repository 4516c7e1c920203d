# shellcheck shell=bash
# A server that exits with 0 after every 100 requests is restarted without a growing backoff, which would leave
# room for at most 15 exits.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 60s --rate 100 --seed 1 \
  --set 'client.generate=POST /recycles'
expect_output 'exit 0 at [0-9.]+ s, and (1[5-9]|[2-9][0-9]) more times'
