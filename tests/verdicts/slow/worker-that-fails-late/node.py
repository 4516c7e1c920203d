"""An API that queues orders, and a worker that takes a while to find its settings missing."""
import sys
import time

from json_http import serve

if sys.argv[1] == "worker":
    time.sleep(6)
    open("settings.json").close()
serve(lambda method, _path, _body: (200, [] if method == "GET" else True))
