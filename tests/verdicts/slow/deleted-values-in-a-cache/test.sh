# shellcheck shell=bash
# A kill at the end empties the cache, so only a control run shows that deleted values stay in it.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --duration 10s --rate 60 --seed 1 --faults kill-one \
    --set nemesis.first_ms=8000 --set nemesis.interval_ms=100 --set nemesis.duration_ms=5000 \
    --set "target.mode=$2"
}
run 1 stale
expect_output 'control run without faults'
run 0 expires
run 2 placeholder
expect_output 'seemed to be marked as deleted'
