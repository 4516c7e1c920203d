# shellcheck shell=bash
# A restart loses a lock server's tokens. A cas sends its value in a wrong field.
require python3
run=(faultrig run ./target.toml --faults kill-one --duration 12s --rate 100 --seed 1)
expect_exit 0 "${run[@]}"
# A holder's next request after a release that was not sent is that release again.
python3 - <<'END'
import json
held = {}
with open("runs/latest/history.jsonl") as history:
    for event in map(json.loads, history):
        process = event.get("process")
        if event.get("type") == "invoke" and process in held and event["key"] < 1000:
            assert (event["f"], event["key"]) == ("release", held[process]), event
        elif event.get("type") == "ok" and event["f"] == "acquire":
            held[process] = event["key"]
        elif not event.get("error", "").startswith("not-sent"):
            held.pop(process, None)
END
expect_exit 1 "${run[@]}" --set target.mode=tokens
expect_output 'token did not increase'
expect_exit 1 faultrig run ./target.toml -w register --faults none --duration 5s --rate 200
expect_output 'read as 0 or as empty text'
