# shellcheck shell=bash
# One run in which a node cannot start from its disk costs a durable item, and the crash is blamed.
require python3
expect_exit 0 faultrig grade counter work --item kill --seeds 1..30
expect_output " 0 of 15 points.*without a failure: n[0-9] exited unexpectedly.*KeyError: 'snapshot'"
expect_no_output 'An addition must be on disk'

# Students see only results.json, so it says where a syntax error is.
printf 'import faultrig\ndef main(node)\n' >work/counter.py
expect_exit 0 faultrig grade counter work --item works
expect_exit 0 cat grades/work/results.json
expect_output 'SyntaxError[^(]*\(File [^)]*counter.py[^)]*line 2\)'
