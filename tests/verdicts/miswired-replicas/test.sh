# shellcheck shell=bash
# Backups that cannot reach their primary, or that share its folder, are a mistake in the setup.
require python3
run=(faultrig run ./target.toml --faults none --duration 1500ms --rate 40 --seed 1 --settle 1s)
expect_exit 2 "${run[@]}" --set target.primary=n9
expect_output '[Nn]2 and n3 never left position 0'
# The pattern captures only the "1" of "1,007".
expect_exit 1 "${run[@]}" --set target.mode=stops
expect_output 'did not catch up within .*: it has been at 10[0-9][0-9] '
sed -i 's|"{data}"|"{manifest}/store"|' target.toml
expect_exit 2 "${run[@]}" --set target.mode=stops
expect_output 'replicas seem to share .*store/wal'
