# shellcheck shell=bash
# A key that the server cannot find in a request is a mistake in the manifest.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 150 --clients 1 --seed 1)
expect_exit 0 faultrig try ./target.toml
expect_exit 1 "${run[@]}" --set target.mode=lossy
misnamed=(--set 'client.read=GET /kv?id={key}' --set 'client.write=PUT /kv?id={key}&value={value}')
expect_exit 1 faultrig try ./target.toml "${misnamed[@]}"
expect_output 'value of another key'
expect_exit 2 "${run[@]}" "${misnamed[@]}"
expect_output 'share one value'
expect_exit 2 "${run[@]}" --set 'client.read=GET /kv/{key}' --set 'client.write=PUT /kv/{value}/{key}'
expect_output 'check their order'
expect_exit 2 faultrig run ./target.toml -w lock --faults none --duration 3s --rate 300 --clients 3 --seed 1 --settle 1s \
  --set 'client.acquire=POST /lock?id={key}&owner={owner}' \
  --set 'client.release=POST /unlock?id={key}&owner={owner}'
expect_output 'share one lock'
