# shellcheck shell=bash
# The setup error of a worker quotes its exception, however many frames follow.
# shellcheck source=/dev/null
. applications/functions.sh
job_queue 3 deep-stack --duration 10s
expect_output 'ends with: w.rb:1: wrong password'
