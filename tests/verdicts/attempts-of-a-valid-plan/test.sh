# shellcheck shell=bash
# A plan that expects a valid run gets all its attempts, so a bug in the third is found.
printf '[run]\nduration_ms = 1000\nrate = 60\n[expect]\nverdict = "valid"\n' >plan.toml
expect_exit 1 faultrig run ./target.toml --plan plan.toml --faults none --attempts 5
expect_output '3 of 5 attempts: 2 valid, 1 invalid'
