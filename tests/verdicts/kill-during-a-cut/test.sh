# shellcheck shell=bash
# The kernel of a killed node keeps retransmitting, so its peer sees the connection end after a short partition.
require python3
expect_exit 0 faultrig run --plan plan.toml
grep -q connected runs/latest/nodes/n2/log.txt || fail 'n2 never connected'
grep -q 'closed by the peer' runs/latest/nodes/n2/log.txt || fail 'the connection stayed half open'
