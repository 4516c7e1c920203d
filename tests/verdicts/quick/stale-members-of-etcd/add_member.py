"""Runs the recipe's `membership.add` for n1, which only n2 still believes to be a member."""
import os
import subprocess
import sys
import tomllib
from pathlib import Path

ETCDCTL = """#!/bin/sh
case "$*" in
  *n2*get*) exit 1 ;;
  *"member add n1"*) touch added ;;
  *"member list"*)
    echo "3, started, n3, http://n3:2380, http://n3:2379"
    case "$1" in *n2*) ;; *) [ -e added ] || exit 0 ;; esac
    echo "1, started, n1, http://n1:2380, http://n1:2379" ;;
esac
"""
PLACEHOLDERS = {
    "{others:http://ADDRESS:2379}": "http://n2:2379,http://n3:2379",
    "{others:http://ADDRESS:2379 }": "http://n2:2379 http://n3:2379",
    "{address}": "n1",
    "{node}": "n1",
    "{etcdctl}": "./etcdctl",
    "{{": "{",
    "}}": "}",
}

Path("etcdctl").write_text(ETCDCTL)
os.chmod("etcdctl", 0o755)
command = tomllib.loads(Path(sys.argv[1]).read_text())["membership"]["add"]
for placeholder, value in PLACEHOLDERS.items():
    command = [word.replace(placeholder, value) for word in command]
subprocess.run(command, check=True)
sys.exit(0 if Path("added").exists() else 1)
