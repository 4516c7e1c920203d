# shellcheck shell=bash
# libpq's variables reach the user's own programs, but not the built-in client.
require python3
export PGOPTIONS='-c synchronous_commit=off' PGTZ=Asia/Tokyo PGAPPNAME=mine PGSERVICE=unknown PGSSLMODE=require
expect_exit 3 faultrig run ./target.toml --faults none --duration 1s --clients 1 --rate 5 --settle 1s
log=runs/latest/nodes/n1/log.txt
grep -q 'own options: -c synchronous_commit=off' $log || fail "the node did not get the variables"
grep -q '^startup' $log || fail "the client did not connect"
! grep -E '^startup.*(synchronous_commit|Tokyo|mine)' $log || fail "the client sent them to the server"
