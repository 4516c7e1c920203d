# shellcheck shell=bash
# No checker sees a value that cannot be parsed, so a run with one does not pass. A page is no value.
require python3
run() { expect_exit "$1" faultrig run "./$2.toml" --faults none --duration 1500ms --rate 150 --clients 3 --seed 1 --set "target.mode=$3"; }
run 0 redis correct
run 0 redis old-text
run 0 http page
for corrupt in "redis suffix" "redis binary" "http fragment" "http binary"; do
  # shellcheck disable=SC2086
  run 2 $corrupt
  expect_output 'could not be checked'
done
