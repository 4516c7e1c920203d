# shellcheck shell=bash
# A template that names the service under test reaches every replica, with all keys of [client].
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 60 --seed 1 --settle 1s)
expect_exit 1 "${run[@]}" -w unique_ids
expect_output 'id 1 was issued 2 times'

# Beside a template that names no service, an update goes to the first replica.
expect_exit 1 "${run[@]}" -w set --set target.mode=items --set workload.quiet_ms=200 --set 'client.read="GET /items"'
grep -q 'add on' runs/latest/nodes/api-1/log.txt || fail "api-1 got no update"
! grep -q 'add on' runs/latest/nodes/api-2/log.txt || fail "api-2 got an update"

sed -i 's/^replicas = 2/replicas = 1/' target.toml
expect_exit 0 "${run[@]}" -w set --set target.mode=items

# The service's own `client` table applies too, and its keys are checked.
sed -i -e 's/^headers.*/headers = { X-Other = "1" }/' -e 's/^replicas = 1/&\nclient.headers = { X-Key = "open" }/' target.toml
expect_exit 0 "${run[@]}" --set 'client.generate="POST /ids"'
expect_exit 0 "${run[@]}" --set 'client.generate="api: POST /ids/{run}"'
expect_exit 254 "${run[@]}" --set client.answr=id
expect_output 'unknown key .client.answr'
sed -i 's/client.headers/client.heders/' target.toml
expect_exit 254 "${run[@]}"
expect_output 'unknown key .services.api.client.heders'
