# shellcheck shell=bash
# A number in a string is that number, sign included. A corrupt one is never valid, and a server that
# ignores a release by another client is not invalid.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 1500ms --rate 150 --clients 3 \
    --seed 1 --nodes 1 --workload "$2" --set "target.mode=$3" "${@:4}"
}
counter=(--set workload.quiet_ms=100 --set workload.read_weight=3)
run 0 counter plain "${counter[@]}" --set workload.negative=true
run 2 counter garbled "${counter[@]}"
expect_output 'could not be checked'
run 2 counter empty "${counter[@]}"
run 0 queue plain --set workload.quiet_ms=100
run 0 lock plain
run 0 lock ignores-releases
run 1 lock ignores-releases --set workload.idempotent=false
run 0 lock reentrant
expect_exit 1 faultrig run ./target.toml --faults none --duration 2s --rate 400 --clients 10 --seed 1 \
  --nodes 1 --workload lock --set target.mode=anyone-releases --set workload.locks=1
expect_exit 1 faultrig run ./target.toml --faults none --duration 1500ms --rate 150 --nodes 3 "${counter[@]}"
expect_output 'If they are separate stores'
