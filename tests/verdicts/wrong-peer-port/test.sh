# shellcheck shell=bash
# Replicas that are given a wrong port for each other are a mistake in the setup.
require python3
run=(faultrig run ./target.toml --faults none --duration 1500ms --rate 40 --seed 1 --settle 1s)
expect_exit 2 "${run[@]}" --set target.port_of_peers=8081
expect_output 'n1 kept connecting to port 8081 of n2'
expect_exit 1 "${run[@]}" --set target.mode=lossy
expect_exit 1 "${run[@]}" --set target.mode=idle
expect_output 'nodes never sent each other any data'
