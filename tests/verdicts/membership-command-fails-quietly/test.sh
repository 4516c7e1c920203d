# shellcheck shell=bash
# A command that exits with 0 but prints an error has removed no node, so what follows is not the system's bug.
require python3
printf '%s\n' 'membership.add = ["true"]' 'membership.remove = ["echo", "404 page not found"]' 'membership.keep_data = true' >>target.toml
expect_exit 2 faultrig run --plan plan.toml --set target.mode=journal
expect_output 'exited with 0, but seems to have failed'
sed -i 's/404 page not found/removed/' target.toml
expect_exit 1 faultrig run --plan plan.toml --set target.mode=journal
