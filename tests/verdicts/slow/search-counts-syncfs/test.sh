# shellcheck shell=bash
# A system that calls syncfs does sync, so a search tries power failures.
[ -w /dev/fuse ] || exit 77
expect_exit 1 faultrig run ./target.toml --search --budget 3m --rate 40 --until-anomaly
expect_no_output 'no node synced a file'
expect_output 'power'
