# shellcheck shell=bash
# This seed's only clock fault is a drift, so only the control run makes a time repeat.
require python3
run=(faultrig run ./target.toml --duration 6s --rate 50 --seed 7)
expect_exit 1 "${run[@]}" --faults clock
expect_output 'control run that sets the clocks back'
expect_exit 0 "${run[@]}" --faults clock --set 'client.generate=POST /refuses'
expect_exit 0 "${run[@]}" --faults clock-drift
# A restart forgets the last time.
expect_exit 1 "${run[@]}" --faults clock,kill-one --set 'client.generate=POST /refuses'
expect_output 'control run that sets the clocks back'
# The end of this fault stops the generator for longer than the default recovery timeout.
expect_exit 0 "${run[@]}" --faults clock-jump --set nemesis.clock.offset_ms=70000 \
  --set nemesis.first_ms=4500 --set 'client.generate=POST /refuses'
