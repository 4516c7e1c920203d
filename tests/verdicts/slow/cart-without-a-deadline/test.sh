# shellcheck shell=bash
# Carts and logs get time to converge, whether or not the manifest has [convergence].
require python3
run() { rm -f adds && faultrig run ./target.toml --faults none --duration 3s --rate 30 --clients 2 --seed 1 "$@"; }
expect_exit 0 run
expect_exit 0 run -w kafka
# That also holds if one round of reads takes longer than --settle.
expect_exit 0 run --settle 500ms --set workload.carts=100 --set target.delay=3
echo 'convergence.within = "8s"' >>target.toml
expect_exit 0 run -w kafka --set target.delay=6
expect_exit 1 run -w kafka --set target.delay=1000
