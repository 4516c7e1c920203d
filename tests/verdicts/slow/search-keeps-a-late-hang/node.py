"""Cannot restart."""
import os
import sys

import register_store

if os.path.exists(register_store.data + "/log"):
    sys.exit("fatal: the checkpoint is empty")
register_store.serve()
