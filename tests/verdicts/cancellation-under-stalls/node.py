"""Serves once a program has canceled one of its threads."""
import os
import subprocess
import sys

import register_store

subprocess.check_call([os.path.dirname(sys.argv[0]) + "/cancel"])
register_store.serve()
