# shellcheck shell=bash
# A node that is killed before it has left is restarted. Commands reach the socket in its /run, also after that.
require python3
cat >>target.toml <<'END'
membership.add = ["true"]
membership.remove = ["python3", "{manifest}/control.py"]
operator = [{ name = "compact", command = ["test", "-S", "/run/control"] }]
END
sed -i '/^recovery.within/d' target.toml
expect_exit 0 faultrig run --plan plan.toml --set target.mode=leaves-after-a-restart
