# shellcheck shell=bash
# A node is not to blame if faultrig's disk runs out of descriptors.
[ -w /dev/fuse ] || exit 77
ulimit -n 1000
sed -i "1a recovery.within = \"2s\"" target.toml
expect_exit 3 faultrig run ./target.toml --faults disk-slow --duration 4s --rate 20 --seed 1 --settle 1s
expect_output 'ulimit -Hn'
