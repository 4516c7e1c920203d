# shellcheck shell=bash
# The wait for restarts ends, although one of the workers has always only just started.
require python3
printf '%s\n' 'run = { target = "./target.toml", duration_ms = 6000, rate = 20, seed = 1 }' \
  'nemesis.script = [{ at_ms = 500, fault = "pause-one", for_ms = 500, targets = ["api"] }]' >plan.toml
expect_exit 2 faultrig run --plan plan.toml
expect_output 'kept ending with exit status 1 after healing'
# A file of the project is no bug, but one that exists nowhere is.
touch receipt.txt
run=(faultrig run ./target.toml --faults none --duration 4s --rate 20 --seed 1)
expect_exit 2 "${run[@]}" --set target.mode=receipt.txt
expect_output 'give it .directory = "\{manifest\}"'
expect_exit 1 "${run[@]}" --set target.mode=other.txt
expect_output 'INVALID: crashes'
