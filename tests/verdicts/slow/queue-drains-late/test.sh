# shellcheck shell=bash
# The final dequeues go on past --settle while items arrive, and a longer --settle never ends them sooner.
require python3
run=(faultrig run ./target.toml --faults none --rate 50 --clients 3 --seed 1 --duration 1s)
expect_exit 0 "${run[@]}" --settle 40s
expect_exit 0 "${run[@]}" --settle 200ms --set workload.within_ms=8000 --set target.mode=late
expect_exit 2 "${run[@]}" --set workload.within_ms=2500 --set target.mode=trickles
expect_output 'tems were still arriving'
