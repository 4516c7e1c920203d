# shellcheck shell=bash
# A worker may repeat an interrupted request much later, even if no read has lagged.
require python3
printf '%s\n' 'run = { target = "./target.toml", duration_ms = 4000, rate = 30, seed = 1 }' \
  'nemesis.script = [{ at_ms = 1000, fault = "pause-one", for_ms = 200, targets = ["api"] }]' >plan.toml
expect_exit 0 faultrig run --plan plan.toml
expect_output 'watched for late duplicates for 75 s'
# So may one that has a port for health checks.
sed -i 's/command = \["sleep", "infinity"\]/command = ["python3", "-m", "http.server"], port = 8000/' target.toml
echo 'ask = ["api"]' >>target.toml
expect_exit 0 faultrig run --plan plan.toml
expect_output 'watched for late duplicates for 75 s'
