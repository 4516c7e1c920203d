# shellcheck shell=bash
# A guarantee with an unknown option or model is refused with its line.
refused() {
  printf '%s\n' 'name = "kv"' 'workloads = ["register"]' 'node.command = ["true"]' 'options.quorum = "sloppy"' \
    '[[guarantees]]' "when = { $1 }" "consistency = [\"$2\"]" >target.toml
  expect_exit 254 faultrig run ./target.toml
  expect_output "$3"
}
refused 'qourum = "strict"' linearizable 'target.toml:6.*unknown option .qourum.'
refused 'quorum = 2' linearizable 'target.toml:6.*can never be 2'
refused 'quorum = "strict"' linearisable 'target.toml:7.*unknown consistency model'
