# shellcheck shell=bash
# No stated wait cancels another, and updates that are still arriving are not lost.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 4s --rate 60 --seed 1 "${@:2}"; }
set=(-w set --set 'client.add=POST /set {element}' --set 'client.read=GET /set')
run 0 --set workload.within_ms=400
run 0 "${set[@]}" --set workload.within_ms=400
run 0 -w queue --set workload.within_ms=600
run 0 --set workload.quiet_ms=500 --set workload.within_ms=5000
run 0 "${set[@]}" --set workload.quiet_ms=0 --set workload.within_ms=5000
run 1 --set workload.quiet_ms=500
run 0 --set workload.final_reads=false
expect_output 'lost updates were not checked'
sed -i 's/^nodes = 1/&\nconvergence.within = "5s"/' target.toml
run 0 --set workload.within_ms=10000
expect_output 'within_ms. was not used'
run 0 --set workload.quiet_ms=500
run 0 -w queue --set workload.quiet_ms=500
run 0 "${set[@]}" --set workload.quiet_ms=6000
expect_output 'was checked as 6000 ms'
