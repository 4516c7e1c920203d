# shellcheck shell=bash
# Nodes that are given the host's /tmp may share their data there instead of replicating it.
require python3
run=(faultrig run ./target.toml -w counter --faults none --duration 2s --set workload.quiet_ms=500)
expect_exit 0 "${run[@]}"
expect_no_output 'replication was not tested'
sed -i 's|^node.port.*|&\nnode.environment = { STATE = "/tmp" }|' target.toml
expect_exit 0 "${run[@]}"
expect_output "all are given the host's /tmp; .* their replication was not tested"
