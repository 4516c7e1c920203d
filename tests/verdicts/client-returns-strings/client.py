"""A client program that keeps the registers itself, and returns their values in the given form."""
import json
import sys

FORMS = {"numbers": int, "strings": str, "objects": lambda n: {"value": n}, "wrong": lambda n: -n}
values = {}
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "write":
        values[body["key"]] = FORMS[sys.argv[1]](body["value"])
    else:
        reply["value"] = values.get(body.get("key"))
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
