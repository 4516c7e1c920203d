"""An eventually consistent store: `gossip_store.py NODE PEERS MODE GOSSIP_SECONDS`.

Modes: `correct`; `seeded` holds old data; `memory` forgets everything when it is killed; `garbles`
changes values; `denies` reports writes as failed; in `deaf`, n3 finds no key; `freezes` refuses
writes after a restart.
"""
import asyncio
import json
import os
import sys

node, peers, mode, interval = sys.argv[1:]
items = {str(key): [0, "", 900000 + key] for key in range(100) if mode == "seeded"}


def merge(entries):
    newer = {key: item for key, item in entries.items() if item[:2] > items.get(key, [0])[:2]}
    items.update(newer)
    if newer and mode != "memory":
        with open("log", "a") as log:
            print(json.dumps(newer), file=log)


def answer(request):
    key = str(request["key"])
    if request["type"] == "read":
        value = None if (mode, node) == ("deaf", "n3") else items.get(key, [0, "", None])[2]
        return {"type": "read_ok", "value": value}
    if mode == "freezes" and is_restarted:
        return {"type": "error", "code": 11}
    if mode == "garbles":
        request["value"] = -request["value"]
    # One Lamport clock for all keys. With a version per key, the store is not causally convergent.
    version = max((item[0] for item in items.values()), default=0) + 1
    merge({key: [version, node, request.get("value")]})
    if mode == "denies" and request["value"] % 2:
        return {"type": "error", "code": 11}
    return {"type": request["type"] + "_ok"}


async def serve(reader, writer):
    while (line := await reader.readline()).endswith(b"\n"):
        message = json.loads(line)
        if "gossip" in message:
            merge(message["gossip"])
            continue
        body = dict(answer(message["body"]), in_reply_to=message["body"]["msg_id"])
        writer.write(json.dumps({"src": node, "dest": message["src"], "body": body}).encode())
        writer.write(b"\n")


async def gossip(address):
    while True:
        await asyncio.sleep(float(interval))
        try:
            _, writer = await asyncio.open_connection(*address.split(":"))
        except OSError:
            continue
        writer.write(json.dumps({"gossip": items}).encode() + b"\n")
        writer.close()


async def main():
    asyncio.get_running_loop().set_exception_handler(lambda *_: None)
    server = await asyncio.start_server(serve, "0.0.0.0", 7000, limit=1 << 24)
    addresses = [peer.split("=")[1] for peer in peers.split(",")]
    await asyncio.gather(server.serve_forever(), *map(gossip, addresses))


is_restarted = os.path.exists("log")
if is_restarted:
    with open("log") as old:
        for entry in old:
            items.update(json.loads(entry))
asyncio.run(main())
