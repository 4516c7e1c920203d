# shellcheck shell=bash
# A request that is called a duplicate must exist, and a renamed row may be a duplicate.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
rows=(--set 'client.read=GET /rows')
run 0 exactly_once plain "${rows[@]}"
run 2 exactly_once claims-early "${rows[@]}"
expect_output 'last read lacks request 10'
run 2 exactly_once slugs "${rows[@]}"
expect_output 'only for requests that were repeated'
run 1 exactly_once claims-early,confirms-repeats "${rows[@]}" --set workload.within_ms=500
