# shellcheck shell=bash
# Followers may learn of a commit only with the next entry, but then all of them do.
require python3
printf '%s\n' '[catch_up]' "log = 'applied index (\\d+)'" >>target.toml
expect_exit 2 faultrig run ./target.toml --faults none --duration 1s --rate 40 --set target.mode=followers-trail
expect_output 'may learn of a commit only with the next entry'
expect_exit 1 faultrig run ./target.toml --faults none --duration 1s --rate 40 --set target.mode=one-trails
expect_output 'n3 did not catch up'
