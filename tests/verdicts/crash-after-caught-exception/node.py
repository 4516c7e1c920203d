import threading
import time
import traceback

import list_store

has_clients = threading.Event()
threading.Thread(target=list_store.run, args=[lambda _: has_clients.set()], daemon=True).start()
has_clients.wait()
for letter in "ghijklmnopqrstuvwxyzGHIJ":
    print(f"java.net.SocketException: peer {letter}\n\tat kv.Net.read(Net.java:3)", flush=True)
try:
    {}["optional"]
except KeyError:
    traceback.print_exc()
print("using the default", flush=True)
time.sleep(1)
assert False, "the log has a gap"
