# shellcheck shell=bash
# Lines in which followers name their leader are a mistake in the pattern, not two leaders.
require python3
printf '%s\n' '[roles]' "leader_log = 'leader at term (\\d+)'" >>target.toml
expect_exit 2 faultrig run ./target.toml --faults none --duration 1s --rate 40
expect_output 'seems to match other nodes too: n[23] logged .n1 is the leader at term 1.'
expect_exit 1 faultrig run ./target.toml --faults none --duration 1s --rate 40 --set target.mode=all-lead
expect_output 'Two leaders in term 1'
# A replica that has caught up by a snapshot logs no position.
cp -- target.toml snapshot.toml
sed -i '/leader_log/d; s/^\[roles\]$/[catch_up]/' snapshot.toml
echo "log = 'applied index (\\d+)'" >>snapshot.toml
expect_exit 2 faultrig run ./snapshot.toml --faults none --duration 1s --rate 40 --set target.mode=snapshot
expect_output 'seems to have caught up by a snapshot'
# A pattern that matches candidates, and a command that never succeeds, have checked no leader.
sed 's/leader at term/state at term/' target.toml >candidates.toml
expect_exit 2 faultrig run ./candidates.toml --faults none --duration 1s --rate 40 --set target.mode=candidates
expect_output 'seems to match other nodes too: n. logged .entering candidate state'
sed 's/^leader_log = .*/leader_command = ["false"]/' target.toml >command.toml
expect_exit 0 faultrig run ./command.toml --faults none --duration 1s --rate 40
expect_output 'leaders were not checked: .roles.leader_command. never succeeded'
echo 'one_leader_per_term = true' >>command.toml
expect_exit 2 faultrig run ./command.toml --faults none --duration 1s --rate 40
expect_output 'leader_command. never succeeded'
sed 's/leader at term/master, term/' target.toml >master.toml
expect_exit 1 faultrig run ./master.toml --faults none --duration 1s --rate 40 --set target.mode=masters
expect_output 'Two leaders in term 2'
sed 's/^leader_log = .*/leader_command = ["true"]/' target.toml >command.toml
expect_exit 0 faultrig run ./command.toml --faults none --duration 1s --rate 40
expect_output 'faults may have missed the leader'
# So has a command that succeeds on every node, or a line that every node logs.
sed 's/^leader_log = .*/leader_command = ["echo", "2"]/' target.toml >command.toml
expect_exit 2 faultrig run ./command.toml --faults none --duration 1s --rate 40
expect_output 'succeeded on every node'
sed "s/^leader_log = .*/leader_log = 'epoch (\\\\d+)'/" target.toml >epoch.toml
expect_exit 2 faultrig run ./epoch.toml --faults none --duration 1s --rate 40 --set target.mode=constant
expect_output 'seems to match other nodes too'
# A node that steps down is no second leader, and the start of a range is no position.
sed 's/leader at term/(?:became|longer) leader at term/' target.toml >steps.toml
expect_exit 2 faultrig run ./steps.toml --faults none --duration 1s --rate 40 --set target.mode=steps-down
expect_output 'seems to match other nodes too: n. logged .no longer leader'
expect_exit 2 faultrig run ./snapshot.toml --faults none --duration 1s --rate 40 --set target.mode=ranges
expect_output 'capture the start of a range'
# Another line may say that a replica has caught up, unless it reports a failure.
expect_exit 2 faultrig run ./snapshot.toml --faults none --duration 1s --rate 40 --set target.mode=copied
expect_output 'make the pattern match it: .copied up to 93'
expect_exit 1 faultrig run ./snapshot.toml --faults none --duration 1s --rate 40 --set target.mode=not-copied
expect_output 'did not catch up'
# A number that is the same for every leader may be no term.
sed 's/^leader_log = .*/leader_command = ["sh", "-c", "test {node} != n3 \&\& echo 200"]/' target.toml >command.toml
expect_exit 2 faultrig run ./command.toml --faults none --duration 1s --rate 40
expect_output 'printed 200 on every leader'
# A position that never moves shows nothing.
expect_exit 2 faultrig run ./snapshot.toml --faults none --duration 2s --rate 40 --set target.mode=constant
expect_output 'no position changed'
