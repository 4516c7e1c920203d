# shellcheck shell=bash
# A server that exits with 0 after every 300 requests is restarted without a growing backoff, so it is up for long
# enough to get every kind of fault.
require python3
expect_exit 0 faultrig run ./target.toml --rate 150 --seed 1 --set 'client.generate=POST /recycles'
