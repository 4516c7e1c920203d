# shellcheck shell=bash
# Responses may show that a parameter was ignored. An empty field alone excuses no loss.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
counter=(--set 'client.read=GET /likes' --set 'client.add=POST /likes/{delta}' --set workload.within_ms=300)
run 2 counter ignores-amount "${counter[@]}"
expect_output '.added. is the same in every response'
run 2 counter plain "${counter[@]}" --set client.answer=version
expect_output 'no anomaly if .value. holds'
run 2 register plain --set 'client.read=GET /newest?k={key}'
expect_output 'the row of another key'
run 1 register loses --set 'client.write=PUT /keys/{key}/{value} {"note": 1}'
