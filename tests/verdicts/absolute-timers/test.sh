# shellcheck shell=bash
# A trapped timer keeps its deadline, also on a clock that no fault has set yet.
[ "$(uname -m)" = x86_64 ] || exit 77
run=(faultrig run ./target.toml --rate 40 --seed 1 --set nemesis.first_ms=200)
expect_exit 0 "${run[@]}" --duration 10s --faults none --set local.speed=10
expect_exit 0 "${run[@]}" --duration 2s --faults clock-jump --set local.trap_waits=true
