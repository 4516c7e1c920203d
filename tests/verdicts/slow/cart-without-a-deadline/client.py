"""Carts and logs in a shared file. An update becomes visible after a delay."""
import json
import sys
import time

path, delay = sys.argv[1] + "/adds", float(sys.argv[2])


def entries(key, now):
    return [item for due, of, item in map(json.loads, open(path)) if of == key and due < now]


with open(path, "a", buffering=1) as log:
    for line in sys.stdin:
        request = json.loads(line)["body"]
        response = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        if request["type"] in ("add", "send"):
            item = request.get("element", request.get("msg"))
            log.write(json.dumps([time.time() + delay, request["key"], item]) + "\n")
            response["offset"] = entries(request["key"], float("inf")).index(item)
        elif request["type"] == "read":
            time.sleep(0.05)
            response["value"] = entries(request["key"], time.time())
        elif request["type"] == "poll":
            response["msgs"] = {key: list(enumerate(entries(key, time.time())))[first:]
                                for key, first in request["offsets"].items()}
        else:
            response.update(type="error", code=10)
        print(json.dumps({"body": response}), flush=True)
