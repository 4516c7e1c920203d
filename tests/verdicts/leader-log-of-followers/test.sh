# shellcheck shell=bash
# Lines in which followers name their leader are a mistake in the pattern, not two leaders.
require python3
printf '%s\n' '[roles]' "leader_log = 'leader at term (\\d+)'" >>target.toml
expect_exit 2 faultrig run ./target.toml --faults none --duration 1s --rate 40
expect_output 'seems to match followers too: n[23] logged `n1 is the leader at term 1`'
expect_exit 1 faultrig run ./target.toml --faults none --duration 1s --rate 40 --set target.mode=all-lead
expect_output 'Two leaders in term 1'
