"""A set whose nodes never reach their peer. They log it if its name or their login is wrong."""
import sys

from json_http import serve

peer, items = sys.argv[1], []


def route(method, _, item):
    if method == "POST":
        items.append(item)
        if peer == "node2":
            print(f"cannot reach {peer}: Name or service not known", flush=True)
        if peer == "n2:8080":
            print(f"sync failed: Failed to parse URL from {peer}/sync", flush=True)
        if peer == "n1":
            print("the primary replied: -NOAUTH Authentication required", flush=True)
    return 200, list(items)


serve(route)
