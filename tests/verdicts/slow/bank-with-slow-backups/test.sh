# shellcheck shell=bash
# Backups that copy the balances every 20 s have lost nothing.
require python3
expect_exit 0 faultrig run ./target.toml -w bank --faults none --duration 2s --rate 40 --seed 1 \
  --set target.mode=slow --set workload.total=8000 --set 'client.read=GET /balances'
expect_output 'checks .*transfers'
