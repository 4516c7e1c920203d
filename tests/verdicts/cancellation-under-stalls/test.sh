# shellcheck shell=bash
# musl cancels a blocked thread only if its own code made the call, or if the call is interrupted.
require musl-gcc
musl-gcc -static cancel.c -o cancel
expect_exit 0 faultrig run ./target.toml --faults stall --seed 1 --duration 3s --rate 30
grep -q canceled runs/latest/nodes/n1/log.txt
