# shellcheck shell=bash
# A slip in a URL or an encoding is not the system's bug, but a store that drops every write is wrong.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
run 2 register plain --set 'client.write=PUT /kyes/{key}/{value}' --set workload.cas_weight=0
expect_output 'has .kyes. where .client.read. has .keys.'
run 1 register drops --set workload.cas_weight=0
run 2 register base64
expect_output 'a number in Base64'
run 2 unique_ids plain --set 'client.generate=POST /invoices' --set client.answer=shard
expect_output 'no anomaly if .number. holds the result'
