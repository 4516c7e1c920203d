# shellcheck shell=bash
# A restarted node may send clients to the leader or load for a while, and a standby never had to serve,
# nor does a node that stopped serving before the first fault.
require python3
sed -i '/^recovery.within/d' target.toml
for mode in redirects loads standby takes-turns; do
  expect_exit 0 faultrig run --plan plan.toml --set target.mode=$mode
done
