# shellcheck shell=bash
# A restart empties /tmp, and a power failure spares all but {data}. Neither says anything about the store.
require python3
expect_exit 2 faultrig run --plan plan.toml --set target.mode=tmp
expect_output 'seems to keep its data in /tmp/store/log'
expect_exit 2 faultrig run --plan plan.toml --set target.mode=shm
expect_output 'seems to keep its data in /dev/shm/store/log'
# A hidden folder or a cache is data if it is still being written.
sed s/800/2000/ plan.toml >later.toml
for mode in hidden cache; do
  expect_exit 2 faultrig run --plan later.toml --set target.mode=$mode --duration 2500ms
  expect_output 'seems to keep its data in /tmp/'
done
# A kill does not explain what went wrong before it.
expect_exit 1 faultrig run --plan plan.toml --set target.mode=wrong-from-the-start --duration 1500ms
# Beside a database file, a log of any name is only the server's output.
expect_exit 2 faultrig run --plan plan.toml --set target.mode=tmp-database
expect_output 'seems to keep its data in /dev/shm/kv.db'
# A file that the manifest writes is not the system's data.
sed 's|^node.port.*|&\nnode.files = [{ path = "{data}/{node}.json", text = "{{ {port} }}" }]|' target.toml >files.toml
sed s/target.toml/files.toml/ plan.toml >files-plan.toml
expect_exit 2 faultrig run --plan files-plan.toml --set target.mode=tmp
expect_output 'seems to keep its data in /tmp/store/log'
expect_exit 0 faultrig run --plan plan.toml --set target.mode=var
[ -w /dev/fuse ] || exit 77
sed -i s/kill-one/power-one/ plan.toml
expect_exit 2 faultrig run --plan plan.toml --set target.mode=var
expect_output 'outlived a power failure of all nodes'
# A database may be named like a file of settings.
expect_exit 0 faultrig run --plan plan.toml --set target.mode=settings
