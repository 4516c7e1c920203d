"""A queue, a counter and a set in a client program. Updates take effect after a delay."""
import json
import sys
import time

delay, mode, node, items = float(sys.argv[1]), sys.argv[2], sys.argv[3], []
for count, line in enumerate(sys.stdin):
    request = json.loads(line)["body"]
    kind, now = request["type"], time.monotonic()
    ready = [value for due, value in items if due <= now]
    response = {"type": f"{kind}_ok"}
    if mode == "unreplicated" and node != "n1" and kind == "add":
        response = {"type": "error", "code": 11, "text": "this is a replica"}
    elif kind in ("enqueue", "add"):
        value = request.get("value", request.get("delta", request.get("element")))
        if mode != "drops" or value != 5:
            items.append((now + delay, value))
    elif kind == "read":
        response["value"] = ready if mode == "unreplicated" else sum(ready)
    elif kind != "dequeue":
        response = {"type": "error", "code": 10}
    elif mode == "corrupt" and count > 30 and count % 10:
        response = {"type": "error", "code": 13, "text": "corrupt job"}
    else:
        response["value"] = items.pop(0)[1] if ready else None
    print(json.dumps({"body": {**response, "in_reply_to": request["msg_id"]}}), flush=True)
