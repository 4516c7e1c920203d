# shellcheck shell=bash
# A node's /tmp is private, but its virtual environment and the folders of a search path stay visible.
require python3
mkdir project first second
python3 -m venv --without-pip environment
mv register_store.py "$(environment/bin/python -c 'import site; print(site.getsitepackages()[0])')"
echo 'from register_store import serve' >second/shop.py
printf '#!%s\nimport shop\nshop.serve()\n' "$PWD/environment/bin/python" >environment/bin/store
chmod +x environment/bin/store
cat >project/target.toml <<END
name = "store"
workloads = ["register"]
nodes = 1
node.command = ["$PWD/environment/bin/store", "{data}"]
node.environment = { PYTHONPATH = "$PWD/first:$PWD/second" }
node.port = 8080
client = { protocol = "http", read = "GET /{key}", write = "PUT /{key} {value}" }
END
expect_exit 0 faultrig run project/target.toml --faults none --duration 2s
# So does a program behind a link in the manifest's folder.
ln -s ../environment project/linked
sed 's|^node.command.*|node.command = ["{manifest}/linked/bin/store", "{data}"]|' project/target.toml >project/linked.toml
expect_exit 0 faultrig run project/linked.toml --faults none --duration 2s
# A folder that only the program's own code names is hidden.
printf 'import sys\nsys.path.append("%s")\nimport shop\n' "$PWD/second" >project/main.py
sed -i -e '/^node.environment/d' -e 's|^node.command.*|node.command = ["python3", "{manifest}/main.py"]|' project/target.toml
[[ $PWD == /tmp/* ]] || exit 0
expect_exit 3 faultrig run project/target.toml --faults none --duration 2s
expect_output 'private /tmp; if the module is installed there'
