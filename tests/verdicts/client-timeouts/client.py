"""A register in a file. Every third write takes effect, but is reported as a definite failure."""
import json
import os
import sys

folder, text = sys.argv[1:]
for count, line in enumerate(sys.stdin):
    request = json.loads(line)["body"]
    path = f"{folder}/key-{request.get('key')}"
    response = {"type": "error", "code": 10}
    if request["type"] == "read":
        value = json.load(open(path)) if os.path.exists(path) else None
        response = {"type": "read_ok", "value": value}
    elif request["type"] == "write":
        with open(path, "w") as file:
            json.dump(request["value"], file)
        failure = {"type": "error", "code": 11, "text": text}
        response = failure if count % 3 == 0 else {"type": "write_ok"}
    print(json.dumps({"body": {**response, "in_reply_to": request["msg_id"]}}), flush=True)
