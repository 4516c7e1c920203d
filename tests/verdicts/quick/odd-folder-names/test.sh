# shellcheck shell=bash
# The manifest puts its paths into shell scripts without quotes. In a folder whose name a shell would misread, the run
# must work, and the files that a misread path would name must survive.
require python3
odd=$'notes app\'s "é" $x #1'
mkdir "$odd"
mv target.toml server.py client.py "$odd"
touch notes "notes app"
cd "$odd" || exit
mkdir temporary
TMPDIR=$PWD/temporary expect_exit 0 faultrig run ./target.toml --faults none --duration 1s --rate 30 --clients 2 --seed 1 \
  --runs "my runs"
expect_output "faultrig show 'my runs/0001-odd'"
rmdir temporary || fail "a node used the host's TMPDIR"
mv "my runs" runs
[[ -e ../notes && -e "../notes app" ]] || fail "a file beside the folder was deleted"
data=$(cat runs/latest/nodes/n1/data/paths)
[[ $data =~ ^[A-Za-z0-9/._+-]+$ ]] || fail "the node's working directory needs quoting: $data"
[ ! -e "$data" ] || fail "the alias $data was left behind"
[[ $(cat runs/latest/nodes/n1/data/argument) = "$PWD"* ]] || fail "an argument of its own must be the real path"
