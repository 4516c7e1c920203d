"""Registers or logs on n0. The other nodes pass requests on, and n0 answers the client itself."""
import json
import sys

mode, values, logs, commits = sys.argv[1], {}, {}, {}


def send(source, to, body):
    print(json.dumps({"src": source, "dest": to, "body": body}), flush=True)


def serve_log(body):
    """Like many solutions, it fails on an offset that no consumer could have."""
    if body["type"] == "send":
        log = logs.setdefault(body["key"], {})
        offset = sum(map(len, logs.values())) if mode == "gaps" else len(log)
        log[offset] = body["msg"]
        return {"offset": offset}
    if body["type"] == "poll":
        for key, start in body["offsets"].items():
            assert start <= max(logs.get(key, {}), default=-1) + 1
        return {"msgs": {key: [pair for pair in logs.get(key, {}).items() if pair[0] >= start]
                         for key, start in body["offsets"].items()}}
    if body["type"] == "commit_offsets":
        assert all(offset in logs[key] for key, offset in body["offsets"].items())
        commits.update({} if mode == "forgets" else body["offsets"])
        return {}
    return {"offsets": {key: commits.get(key, 0) for key in body["keys"]}}


def serve_register(body):
    key = body["key"]
    if body["type"] != "write" and key not in values:
        return {"type": "error", "code": 20}
    if body["type"] == "read":
        return {"value": values[key]}
    if body["type"] == "cas" and values[key] != body["from"]:
        return {"type": "error", "code": 22}
    values[key] = body.get("to", body.get("value"))
    return {}


for line in sys.stdin:
    message = json.loads(line)
    me, client, body = message["dest"], message["src"], message["body"]
    if body["type"] == "forward":
        client, body = body["request"]["src"], body["request"]["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "init":
        send(me, client, reply)
    elif me == "n0":
        serve = serve_register if body["type"] in ("read", "write", "cas") else serve_log
        send(me, client, reply | serve(body))
    elif mode == "wraps":
        send(me, "n0", {"type": "forward", "request": message})
    else:
        send(client, "n0", body)
