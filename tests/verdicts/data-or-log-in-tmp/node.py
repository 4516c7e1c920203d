"""A store with a file in /tmp. In one mode, it never reads that file again."""
import sys

import register_store

register_store.data = "/tmp"
if sys.argv[2] == "only-logs":
    register_store.open = lambda path, _, **options: open(path, "w+", **options)
register_store.serve()
