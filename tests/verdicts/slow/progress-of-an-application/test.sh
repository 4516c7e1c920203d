# shellcheck shell=bash
# `progress.within` holds for an API over a database, however the API says that it serves nobody.
run() { expect_exit "$1" faultrig run ./target.toml --rate 20 --seed 1 "${@:2}"; }
run 1 --faults none --duration 18s
expect_output 'No client was served for 6.000 s'
run 1 --faults none --duration 18s --set 'client.refusals=[503]'
expect_output 'No client was served for 6.000 s'
run 1 --faults none --duration 18s --set 'client.read="db: GET /orders"'
expect_output 'No client was served for 6.000 s'
sed -i 's/503/403/' api.py
run 1 --faults none --duration 18s
expect_output 'No client was served for 6.000 s'

# It need not serve while its database is down, and a run that passes shows its evidence.
sed -i 's/^OUTAGE = .*/OUTAGE = 0/' api.py
run 0 --plan plan.toml
grep -q 'longest wait' runs/latest/verdict.json || fail "the check shows no evidence"
