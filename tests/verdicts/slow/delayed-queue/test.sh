# shellcheck shell=bash
# A queue that looks empty may still deliver, and its old items are drained despite an early error.
require python3
run=(faultrig run ./target.toml --faults none --rate 50 --clients 3 --seed 1 --duration 4s)
expect_exit 0 "${run[@]}"
expect_output 'the queue held 1 items before the run'
expect_exit 1 "${run[@]}" --set target.mode=drops --set workload.within_ms=2000
expect_output 'INVALID: total-queue'
# A signal during that wait does not make an element lost.
rm -r runs
faultrig run ./target.toml --faults none --rate 50 --clients 3 --duration 1s --set target.mode=drops >output.txt 2>&1 &
pid=$!
until grep -qs 'drained' runs/0001-*/nodes/n1/log.txt; do
  kill -0 $pid || fail "the run ended before the queue was drained"
  sleep 0.1
done
kill -TERM $pid
wait $pid || true
expect_output 'may only be late'
