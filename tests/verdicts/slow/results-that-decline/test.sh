# shellcheck shell=bash
# A script that skips every third item has lost it only if its result does not say so.
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 3s --settle 2s --rate 60 --seed 1 "${@:2}"; }
sql() {  # sql EXIT_CODE RESULT [flag...]
  run "$1" --set "client.enqueue=db: WITH new AS (INSERT INTO jobs SELECT {value} WHERE {value} % 3 > 0 RETURNING 1) \
SELECT $2 FROM new" "${@:3}"
}
redis() {  # redis EXIT_CODE REFUSAL SUCCESS
  run "$1" --set 'client.dequeue=cache: LPOP q' --set "client.enqueue=cache: EVAL \"if ARGV[1] % 3 == 0 then return $2 end \
local length = redis.call('rpush', 'q', ARGV[1]) return $3\" 0 {value}"
}
sql 2 'count(*) = 1'
expect_output 'like .false. are successes.*raise an error'
sql 0 "json_build_object('ok', count(*) = 1)" --set client.enqueue_answer=ok
sql 1 'count(*) >= 0'
grep -q 'INSERT INTO jobs' runs/latest/story.txt || fail "the report does not quote the statement"
redis 2 0 length
redis 2 nil 1
redis 2 429 200
redis 1 1 1
redis 0 "redis.error_reply('full')" 1

# A value comes from the first statement with data.
take='DELETE FROM jobs WHERE n IN (SELECT n FROM jobs LIMIT 1 FOR UPDATE) RETURNING n'
run 0 --set "client.dequeue=db: SELECT pg_advisory_xact_lock(1); $take; SELECT pg_notify('done', '')"
ids=(-w unique_ids --set)
run 0 "${ids[@]}" "client.generate=db: SELECT txid_current(); SELECT 1"
run 1 "${ids[@]}" "client.generate=db: SELECT pg_advisory_xact_lock(1); SELECT txid_current() / 2"

mistake() { run 2 "${@:2}"; expect_output "$1"; }
mistake 'first column' "${ids[@]}" 'client.generate=db: SELECT 1, txid_current()'
mistake 'several rows' --set "client.dequeue=db: ${take/LIMIT 1/LIMIT 9}"
mistake 'several rows' --set "client.dequeue=db: SELECT -1; $take"
mistake 'several rows' "${ids[@]}" 'client.generate=db: SELECT 1; SELECT txid_current()'
mistake 'several items' --set 'client.enqueue=cache: RPUSH q {value}' --set 'client.dequeue=cache: LPOP q 9' \
  --set 'client.dequeue_answer="0"'
mistake 'add COMMIT' --set 'client.enqueue=db: BEGIN; INSERT INTO jobs VALUES ({value})'
mistake 'no fencing token' -w lock --set 'client.acquire=cache: SETNX l{key} {owner}' \
  --set "client.release=cache: EVAL \"return redis.call('del', KEYS[1])\" 1 l{key} {owner}"
sed -i '/^services.cache/d' target.toml
mistake 'same key or table' --set 'client.dequeue=db: DELETE FROM jobs WHERE n < 0 RETURNING n'
