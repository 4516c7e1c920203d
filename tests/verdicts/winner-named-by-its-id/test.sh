# shellcheck shell=bash
# A follower's line about the winner is no second leader. Two nodes that name themselves are.
require python3
printf "[roles]\nleader_log = 'became leader at term ([0-9]+)'\n" >>target.toml
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1s --rate 40 --set "target.mode=$2"; }
run 2 hears-of-winner
expect_output 'seems to match other nodes too: n. logged .peer 8e9e'
run 1 names-itself
expect_output 'Two leaders in term 7'
