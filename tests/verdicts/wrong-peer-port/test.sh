# shellcheck shell=bash
# Replicas that are given a wrong address for each other are a mistake in the setup.
require python3
run=(faultrig run ./target.toml --faults none --duration 1500ms --rate 60 --seed 1 --settle 1s)
expect_exit 2 "${run[@]}" --set target.port_of_peers=7964
expect_output 'reach port 7964 of n2 failed; n2 listens on 7946, 8080'
expect_exit 2 "${run[@]}" --set target.mode=udp,loopback
expect_output 'UDP port 7946 of n2 failed; n2 listens on 127.0.0.1 only'
expect_exit 2 "${run[@]}" --set target.listed=n1,n2
expect_output 'ever sent n3 a request'
