# shellcheck shell=bash
# A node that stops on purpose after a disk error is restarted once before it is blamed.
[ -w /dev/fuse ] || exit 77
expect_exit 0 faultrig run ./target.toml --plan plan.toml --seed 1
grep -q 'n1 was restarted, because' runs/latest/run.json || fail "n1 was not restarted"
# The restart does not help one that stays broken.
sed -i 's/^is_broken = False/is_broken = os.path.exists(sys.argv[1] + "\/journal")/' node.py
expect_exit 1 faultrig run ./target.toml --plan plan.toml --seed 1
expect_output 'served no request'
