"""A correct store, which ends when the program beside it does."""
import os
import subprocess
import sys

import register_store

register_store.beside(register_store.serve)
os._exit(128 - subprocess.call([os.path.dirname(sys.argv[0]) + "/race"]))
