# shellcheck shell=bash
# A client program that changes the type of every value is not the system's bug.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --clients 1 --duration 1s --rate 80 --seed 1 --set "target.form=$2"; }
run 0 numbers
run 1 wrong
for form in strings objects lists; do
  run 2 $form
  expect_output "got back only $form"
done
run 2 bytes
expect_output 'got back only strings'

# Nor are small values that later keys had before the run. Lost and misplaced writes still show.
run 0 old-values
expect_output 'a key had a value before any write'
run 0 old-dates
run 0 old-times
run 0 old-objects
run 1 old-values-lossy
run 1 one-key
