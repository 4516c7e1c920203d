# shellcheck shell=bash
# Decimals, soft deletes and rows in any order are how databases respond.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
run 0 register decimal
run 1 register decimal,loses
run 0 delete plain --set workload.quiet_ms=100
bank=(--set 'client.read=GET /bank' --set 'client.answer=*.balance' --set workload.within_ms=500)
run 0 bank plain "${bank[@]}"
expect_no_output 'lost transfers were not checked'
run 1 bank loses "${bank[@]}"
