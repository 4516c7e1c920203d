"""Like a program whose stdio buffer ends within a line, the first process logs only a part."""
import os
import sys

import list_store

is_restarted = os.path.exists(sys.argv[1] + "/log")
print("starting\napplied index 1 hash 1f3b99\napplied index 2 hash 2a7", end="", flush=True)
if is_restarted:
    print("541", flush=True)
list_store.run()
