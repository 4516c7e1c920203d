"""Waits for a timer that is set to a time of day, and then serves."""
import ctypes
import os
import struct
import time

import register_store

TFD_TIMER_ABSTIME = 1
libc = ctypes.CDLL(None)
timer, due = libc.timerfd_create(time.CLOCK_REALTIME, 0), time.time_ns() + 500_000_000
setting = struct.pack("4l", 0, 0, *divmod(due, 10**9))
assert libc.timerfd_settime(timer, TFD_TIMER_ABSTIME, setting, None) == 0
os.read(timer, 8)
assert time.time_ns() > due - 10_000_000, "the timer expired early"
register_store.serve()
