# shellcheck shell=bash
# The final reads wait for deletions that a cache hides for more than 10 s.
require python3
expect_exit 0 faultrig run ./target.toml -w delete --faults none --duration 2s --rate 60 --clients 2 --seed 1 \
  --set target.mode=deletes-late
