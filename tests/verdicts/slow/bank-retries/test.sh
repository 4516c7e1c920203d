# shellcheck shell=bash
# Repeated transfers are found even if those with unknown outcomes could explain any balance.
require python3
run=(faultrig run ./target.toml --faults link-lost-reply --duration 8s --seed 1)
expect_exit 0 "${run[@]}"
expect_output 'one-way transfers'
declined=$(grep -c 'insufficient funds' runs/latest/controls/latest/history.jsonl || true)
[ "$declined" -eq 0 ] || fail "that control run had no money for $declined transfers"
expect_exit 1 "${run[@]}" --set target.mode=new-key
expect_output 'transfer was lost or applied twice'
