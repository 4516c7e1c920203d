# shellcheck shell=bash
# A node that could never be read has not been checked.
require python3
sed -i 's/^nodes = 1/nodes = 2/; s/"{mode}"/"{mode},{node}"/' target.toml
expect_exit 2 faultrig run ./target.toml -w set --faults none --duration 2s --rate 60 --clients 2 --seed 1 --settle 3s \
  --set target.mode=no-database-on-n2 --set 'client.read=GET /rows' --set workload.quiet_ms=100 --set workload.read_weight=20
expect_output 'n2 could never be read'
