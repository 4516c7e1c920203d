# shellcheck shell=bash
# A node that cannot reserve a file on the host's disk has no bug.
require unshare
unshare --user --map-root-user --mount true || exit 77
mkdir runs
expect_exit 3 unshare --user --map-root-user --mount sh -c \
  'mount -t tmpfs -o size=40m none runs && faultrig run ./target.toml --faults none --duration 5s --rate 20'
expect_output 'Cannot store the data of n1: No space left on device'
