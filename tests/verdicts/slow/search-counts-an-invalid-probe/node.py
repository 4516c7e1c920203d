"""Reads are wrong in the first run whose system calls are trapped."""
import os
import signal
import sys

import register_store

with open("/proc/self/status") as status:
    handled = next(int(line.split()[1], 16) for line in status if line.startswith("SigCgt"))
marker = os.path.dirname(sys.argv[0]) + "/was-wrong"
is_wrong = bool(handled >> (signal.SIGSYS - 1) & 1) and not os.path.exists(marker)
if is_wrong:
    os.mkdir(marker)
register_store.serve(wrong_reads=is_wrong)
