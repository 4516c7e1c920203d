"""A client program that keeps the registers itself, and returns their values in the given form."""
import json
import sys

FORMS = {"strings": str, "objects": lambda n: {"value": n}, "wrong": lambda n: -n,
         "lists": lambda n: [n], "bytes": lambda n: f"b'{n}'"}
form = sys.argv[1]
OLD = {"old-values": 1, "old-values-lossy": 1, "old-dates": "2026-01-05", "old-objects": {"a": "b"},
       "old-times": "12:30"}
values = {key: OLD[form] for key in range(2, 1000)} if form in OLD else {}
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    key = 0 if form == "one-key" else body.get("key")
    if body["type"] != "write":
        reply["value"] = values.get(key)
    elif form != "old-values-lossy" or body["msg_id"] % 3:
        values[key] = FORMS.get(form, int)(body["value"])
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
