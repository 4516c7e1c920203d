# shellcheck shell=bash
# After a restart, a store is briefly unavailable, or a part of it never works again.
require python3
run() {  # run EXIT_CODE MODE [NODES]: the last node is restarted
  cat >plan.toml <<PLAN
run = { target = "./target.toml", nodes = ${3:-1}, duration_ms = 6000, rate = 100, seed = 1 }
target.mode = "$2"
nemesis.script = [{ fault = "kill-one", targets = ["n${3:-1}"], at_ms = 3000, for_ms = 200 }]
PLAN
  expect_exit "$1" faultrig run --plan plan.toml
}
run 0 starts
run 2 deploys
expect_output 'first update got another response'
run 2 loads-routes
expect_output 'first update got another response'
run 2 throttles
expect_output 'first update got another response'
run 2 defers
expect_output 'get status 202 after healing'
run 1 forgets
run 2 corrupts
expect_output 'A read reported damaged data'
run 2 closed
expect_output 'Updates could not be stored'
run 0 full
run 1 stops-cas 3
expect_output 'n3 had served .cas. requests earlier'
run 0 resumes-cas 3
expect_exit 0 faultrig run ./target.toml --nodes 1 --faults none --duration 7500ms --rate 50 --set target.mode=recycles
expect_exit 254 faultrig run ./target.toml -w delete --set 'client.delete=GET /{key}'
expect_output 'is the same request as'
sed -i 's/{address:n1}/10.77.1.99/' target.toml
expect_exit 2 faultrig run ./target.toml --nodes 2 --faults none --duration 6s --rate 50
expect_output 'n2 never served a request'
