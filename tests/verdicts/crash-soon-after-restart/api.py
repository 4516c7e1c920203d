"""Its second process dies after it has served ten requests."""
import os
import sys
import threading

from json_http import call, serve

served = threading.Semaphore(0)


def route(method, path, order):
    result = call(sys.argv[1], method, path, order)
    served.release()
    return 200, result


with open("starts", "a") as starts:
    starts.write(".")
if os.path.getsize("starts") != 2:
    serve(route)
threading.Thread(target=serve, args=[route], daemon=True).start()
for _ in range(10):
    served.acquire()
int("70,00")
