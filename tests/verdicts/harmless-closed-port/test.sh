# shellcheck shell=bash
# A closed port does not excuse nodes that do reach each other, and neither does their silence.
require python3
run=(faultrig run ./target.toml --faults none --duration 1500ms --rate 60 --seed 1 --settle 1s)
expect_exit 0 "${run[@]}" --set target.mode=udp,metrics
expect_no_output 'port 9100'
expect_exit 1 "${run[@]}" --set target.mode=udp,metrics,lossy
expect_exit 1 "${run[@]}" --set target.mode=idle
expect_output 'nodes never sent each other any data'
