#!/usr/bin/python3
"""Prints a shell script that runs the steps of the generated GitHub action, as a runner would.

Usage: run_workflow.py PROJECT INPUT=VALUE...

The cache is the folder /test/cache. Steps that upload are left out.
"""
import re
import shlex
import sys
from pathlib import Path

import yaml

PRELUDE = """set -eo pipefail
export RUNNER_TEMP=$(mktemp -d) GITHUB_PATH=$(mktemp) GITHUB_OUTPUT=$(mktemp)
output() { sed -n "s/^$1=//p" "$GITHUB_OUTPUT"; }
"""


def expand(text, inputs):
    """Turns a value with ${{ expressions }} into a shell word."""
    word = ""
    for index, part in enumerate(re.split(r"\$\{\{ (.*?) \}\}", text)):
        if index % 2 == 0:
            word += shlex.quote(part)
        elif part.startswith("inputs."):
            word += shlex.quote(inputs[part.removeprefix("inputs.")])
        elif part.startswith("steps."):
            word += f'"$(output {part.split(".")[-1]})"'
        else:
            word += {"runner.temp": '"$RUNNER_TEMP"', "runner.arch": "X64"}[part]
    return word


def commands(step, inputs):
    action = step.get("uses", "").partition("@")[0]
    if action.startswith("actions/cache/"):
        path, key = (expand(step["with"][name], inputs) for name in ("path", "key"))
        if action.endswith("restore"):
            return f"[ ! -e /test/cache/{key} ] || cp -r /test/cache/{key} {path}"
        return f"mkdir -p /test/cache; cp -r {path} /test/cache/{key}"
    if action:
        return ":"
    variables = " ".join(f"{name}={expand(value, inputs)}" for name, value in step["env"].items())
    return (f"{variables} bash -eo pipefail -c {shlex.quote(step['run'])}\n"
            'PATH=$(cat "$GITHUB_PATH" <(echo "$PATH") | paste -sd:)')


def main():
    action = yaml.safe_load(Path(sys.argv[1], ".github/actions/faultrig/action.yml").read_text())
    inputs = {name: each["default"] for name, each in action["inputs"].items()}
    inputs.update(argument.split("=", 1) for argument in sys.argv[2:])
    print(PRELUDE)
    for step in action["runs"]["steps"]:
        needed = re.fullmatch(r"steps\.\w+\.outputs\.(\w+) != ''", step.get("if", ""))
        condition = f'[ -n "$(output {needed[1]})" ]' if needed else "true"
        print(f"if {condition}; then\n{commands(step, inputs)}\nfi")
    print('[ "$(output verdict)" = valid ]')


main()
