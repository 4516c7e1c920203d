import os
import sys
import threading

import list_store

is_due = threading.Event()
store = threading.Thread(target=list_store.run, args=[lambda n: n > 9 and is_due.set()])
store.daemon = True
store.start()
is_due.wait()
os.posix_fallocate(os.open(sys.argv[1] + "/segment", os.O_CREAT | os.O_WRONLY), 0, 64 << 20)
