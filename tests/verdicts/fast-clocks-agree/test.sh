# shellcheck shell=bash
# Direct system calls, file times and socket timeouts all follow a fast clock.
[ "$(uname -m)" = x86_64 ] || exit 77
expect_exit 0 faultrig run ./target.toml --faults none --duration 10s --rate 10 --set local.speed=10
grep -q 'all agree' runs/latest/nodes/n1/log.txt
