# shellcheck shell=bash
# A broken rule names the restart and what it protects. A wrong total has no excuse that cannot cause it.
expect_exit 1 faultrig run bank_2pc --bug tpc-no-durable-prepare
story=$(tr -s ' \n' ' ' <runs/latest/story.txt)
grep -qE 'logged .* Then .*\(fault #[0-9]+\)\. At .* must not forget one in a restart' <<<"$story" || fail "$story"
expect_exit 1 faultrig run bank_2pc --bug tpc-read-no-lock
! grep -qE 'retries requests|misreported' runs/latest/report.html || fail 'the page offers an impossible cause'
expect_output 'only one transfer of that amount'
