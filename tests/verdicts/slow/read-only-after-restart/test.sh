# shellcheck shell=bash
# Replicas that agree have not recovered if one of them accepts no more updates.
require python3
expect_exit 1 faultrig run --plan plan.toml --set target.mode=read-only
expect_output 'INVALID: recovery n2 had served updates earlier, but served none .* the breaker is open .see recovery.jsonl'
grep -q 'the breaker is open' runs/latest/recovery.jsonl || fail 'the updates were not recorded'
expect_exit 1 faultrig check runs/latest

# The updates that show a recovery leave the final state in the history as it was.
expect_exit 0 faultrig run --plan plan.toml
grep -q '"type":"ok"' runs/latest/recovery.jsonl || fail 'no update was sent after healing'
expect_exit 0 faultrig check runs/latest/history.jsonl --checker convergence
