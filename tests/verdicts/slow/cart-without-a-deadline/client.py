"""Carts in a shared file. An element becomes visible after three seconds."""
import json
import sys
import time

path = sys.argv[1] + "/adds"
with open(path, "a", buffering=1) as log:
    for line in sys.stdin:
        request = json.loads(line)["body"]
        response = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        if request["type"] == "add":
            log.write(json.dumps([time.time() + 3, request["key"], request["element"]]) + "\n")
        elif request["type"] == "read":
            response["value"] = [element for due, key, element in map(json.loads, open(path))
                                 if key == request["key"] and due < time.time()]
        else:
            response.update(type="error", code=10)
        print(json.dumps({"body": response}), flush=True)
