# shellcheck shell=bash
# The output of `wc` is a position, and the error of a command that fails is kept.
require python3
expect_exit 0 faultrig run ./target.toml --faults none --duration 4s --rate 40 --clients 1
sed -i 's/"journal"]/"typo"]/' target.toml
expect_exit 2 faultrig run ./target.toml --faults none --duration 6s --rate 40 --clients 1
grep -q 'catch_up.command failed (.*typo' runs/latest/nodes/n1/log.txt
# Equal first digits are no evidence.
sed -i 's/^catch_up.*/catch_up.log = "applied ([0-9])"/' target.toml
expect_exit 2 faultrig run ./target.toml --faults none --duration 2s --rate 60 --clients 1
expect_output 'only some of their digits'
