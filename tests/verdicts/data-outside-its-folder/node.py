"""A store that ignores {data}, and keeps its file in the folder that its mode names."""
import os
import sys

import register_store

register_store.data = {"tmp": "/tmp/store", "var": "/var/tmp/store"}[sys.argv[2]]
os.makedirs(register_store.data, exist_ok=True)
register_store.serve()
