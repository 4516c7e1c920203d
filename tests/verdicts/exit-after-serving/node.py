"""Its first or second process ends after it has served five requests."""
import itertools
import os
import signal
import sys
import uuid

from web import serve

process, how = sys.argv[1].split(",")
requests = itertools.count()
with open("starts", "a") as starts:
    starts.write(".")
is_doomed = os.path.getsize("starts") == int(process)


def route(*_):
    if is_doomed and next(requests) == 5:
        if how == "segv":
            os.kill(os.getpid(), signal.SIGSEGV)
        os._exit(int(how))
    return 200, uuid.uuid4().hex


serve(route)
