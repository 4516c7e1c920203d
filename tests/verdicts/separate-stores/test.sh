# shellcheck shell=bash
# The report names the manifest if no node shows another's writes, and `try` notices an ignored amount.
require python3
sed -i '/^nodes/d' target.toml
expect_exit 1 faultrig run ./target.toml --nodes 3 --faults none --duration 2s --rate 100 --seed 1 --set target.mode=empty
expect_output 'No node ever returned what was written through another one'
# Unless somebody has asked for several nodes, the manifest may only lack `nodes = 1`.
expect_exit 2 faultrig run ./target.toml --faults none --duration 2s --rate 100 --seed 1 --set target.mode=empty
expect_output '5 nodes seem to be separate servers'
try=(faultrig try ./target.toml --nodes 1 -w counter --set 'client.read=GET /count')
expect_exit 1 "${try[@]}" --set 'client.add=PUT /count {"amount": {delta}}'
expect_output 'their amount seems to be ignored'
expect_exit 0 faultrig try ./target.toml --nodes 3 --set target.mode=empty
expect_output 'n2 and n3 did not return what was written through another node'
