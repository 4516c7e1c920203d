# shellcheck shell=bash
# Quotes in a Redis request mean what they mean in redis-cli, and unquoted JSON is one argument.
run() { expect_exit "$1" faultrig run ./target.toml --clients 3 --rate 40 --duration 1s --faults none --seed 1; }
cp target.toml base.toml
while read -r order; do
  { cat base.toml && echo "add = '''db: RPUSH events $order '''"; } >target.toml
  run 0
done <<'END'
'{"id": {element}, "note": "a b"}'
"{\"id\": {element}, \"note\": \"a\x20b\"}"
{"id":{element}}
{"id": {element}, "note": "a } b"}
END
{ cat base.toml && echo "add = 'db: RPUSH \"events {element}'"; } >target.toml
run 254
expect_output 'a quote is not closed'
