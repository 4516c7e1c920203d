# shellcheck shell=bash
# A bank that keeps its total may still lose a transfer. Stale snapshots are no such loss.
require python3
run=(faultrig run ./target.toml --faults none --rate 200 --clients 3 --seed 1 --duration 2s)
expect_exit 0 "${run[@]}"
expect_exit 0 "${run[@]}" --set target.mode=stale
expect_exit 1 "${run[@]}" --set target.mode=loses --set workload.within_ms=1000
expect_output 'transfer was lost or applied twice'
expect_exit 0 "${run[@]}" --set target.mode=loses --consistency none
expect_exit 0 "${run[@]}" --set target.mode=silent
expect_output 'lost transfers were not checked'
expect_exit 2 "${run[@]}" --consistency linearizable --set 'client.transfer=POST /{to}/{from}/{amount}'
expect_output 'seem to be swapped'
