# shellcheck shell=bash
# The etcd recipe must not take a stale list of members for proof that a node has been added.
require python3
python3 add_member.py etcd.toml || fail "n1 was not added"
