# shellcheck shell=bash
# A guarded value that is lost may read as status 404, or as the server's default.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1500ms --rate 300 --clients 3 --set workload.consistency=linearizable --set "target.mode=$2" "${@:3}"; }
run 0 keeps-404 --set workload.locks=30
run 1 forgets-404 --set workload.locks=10
# A proxy's 404 says nothing about the value.
run 0 proxy-404 --set workload.final_reads=false
run 0 keeps-zero
run 1 forgets-zero
run 3 keeps-404 --set 'client.read=GET /wrong/{key}' --settle 1s
run 1 correct --set 'client.write=PUT /{key} {"fence": {token}, "value": {value}}'
expect_output 'No write was ever declined'
# Reads rightly find nothing if no write works.
run 3 no-writes-404 --settle 1s
expect_output 'Setup error: the .write. request'
