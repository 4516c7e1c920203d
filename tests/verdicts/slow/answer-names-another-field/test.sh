# shellcheck shell=bash
# If the responses show that a template is wrong, the system is not blamed.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
run 2 register plain --set client.answer=version
expect_output 'no anomaly if .value. holds the result'
expect_exit 2 faultrig check runs/latest
expect_output 'no anomaly if .value. holds the result'
expect_exit 1 faultrig check runs/latest/history.jsonl
run 2 queue plain --set client.answer=id --set workload.within_ms=500
expect_output 'no anomaly if .value. holds the result'
run 2 set plain --set 'client.read=GET /rows' --set client.answer=prices --set workload.within_ms=500
expect_output 'rows such as 25'
run 2 queue flags --set 'client.enqueue=POST /enque/{value}' --set workload.within_ms=500
expect_output 'Every .enqueue. got a web page'
expect_exit 1 faultrig try ./target.toml -w unique_ids --set 'client.generate=POST /dequeue'
expect_output 'the same ID'
run 2 unique_ids plain --set 'client.generate=POST /invoices' --set client.answer=created
expect_output 'no anomaly if .number. holds the result'
run 0 queue false
run 0 register false
expect_no_output 'had a value before any write'
run 0 register overloaded
