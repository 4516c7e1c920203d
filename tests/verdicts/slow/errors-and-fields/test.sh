# shellcheck shell=bash
# A Redis error is not a value, a queue's wrong fields are named, and a lock must be released.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 150 --clients 5 --seed 1)
expect_exit 0 "${run[@]}" -w unique_ids
expect_exit 2 "${run[@]}" --set client.dequeue_answer=left
expect_output 'no anomaly if .data. holds the result'
expect_exit 2 "${run[@]}" --set 'client.enqueue=POST /push {"num": {value}}'
expect_output 'names in .client.enqueue'
expect_exit 2 "${run[@]}" -w lock --set workload.locks=1
expect_output 'seem to have no effect'
expect_exit 2 "${run[@]}" --set 'client.dequeue=POST /lossy'
expect_output 'although no fault was injected'
body='{"key": {key}, "owner": {owner}}'
expect_exit 2 faultrig run ./target.toml --faults none --duration 4s --rate 150 --seed 1 -w lock \
  --set "client.acquire=POST /take $body" --set "client.release=POST /free $body"
expect_output 'lock 1 could not be acquired'
expect_exit 1 faultrig try ./target.toml -w lock
expect_output 'Locks stay taken'
try_lock() { expect_exit "$1" faultrig try ./target.toml -w lock --set workload.locks=1 \
  --set "client.acquire=POST /take $2" --set "client.release=POST /free $2"; }
try_lock 0 "$body"
try_lock 1 '{"key": {owner}, "owner": {key}}'
expect_output 'granted while another owner held it'
# A response that says "acquired": true cannot be a refusal.
expect_exit 1 "${run[@]}" -w lock --set "client.acquire=POST /claim $body" --set "client.release=POST /free $body" \
  --set client.acquire_answer=token
expect_output 'does not keep its owners apart'
# A timestamp does not make an ID unique, but a shard does.
sed -i /generate_answer/d target.toml
expect_exit 2 "${run[@]}" -w unique_ids --set 'client.generate=POST /with/created_at'
expect_output 'differ only in a field such as a timestamp'
expect_exit 0 "${run[@]}" -w unique_ids --set 'client.generate=POST /with/shard'
