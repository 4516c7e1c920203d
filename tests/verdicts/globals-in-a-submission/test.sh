# shellcheck shell=bash
# State that carries over from an earlier seed is named, and the printed command fails too.
require python3
expect_exit 0 faultrig grade counter work --item works --seeds 1..4
expect_output 'not in new processes.*global variables carry over'
expect_no_output 'The sum is wrong'
expect_output 'faultrig grade counter \. --item works --seeds 1\.\.20'
expect_exit 0 faultrig grade counter work --item works --seeds 1..20
expect_output ' 0 of 20 points'
expect_exit 0 faultrig grade counter work --item works --seed 3
expect_output 'VALID No anomalies'
