# shellcheck shell=bash
# A shop that sells out, a rate limit and expired credentials are no failures to recover.
require python3
expect_exit 0 faultrig run --plan plan.toml
expect_exit 2 faultrig run --plan plan.toml --set target.limit=10
expect_output 'also stopped accepting updates in a control run without faults'
expect_exit 2 faultrig run --plan plan.toml --set target.status=429
expect_output 'pdates stayed rate-limited'
expect_exit 1 faultrig run --plan plan.toml --set target.status=403
sed -i 's/protocol = "http"/&, headers = { Authorization = "Bearer 7" }/' target.toml
expect_exit 2 faultrig run --plan plan.toml --set target.status=403
expect_output "may no longer accept the clients' credentials"
