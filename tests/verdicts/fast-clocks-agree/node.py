"""Compares the other sources of the time with the vDSO, and then serves."""
import ctypes
import os
import socket
import struct
import time

import register_store

libc = ctypes.CDLL(None)
libc.syscall.restype = ctypes.c_long
GETTIMEOFDAY, TIME, CLOCK_GETTIME, STAT, UTIME, UTIMES, STATX = 96, 201, 228, 4, 132, 235, 332
TICK = 0.2  # file times come from a coarse clock
words = (ctypes.c_long * 32)()
path = register_store.data + "/file"


def call(number, *arguments):
    result = libc.syscall(ctypes.c_long(number), *arguments)
    assert result >= 0, number
    return result


def check(name, reading, clock=time.CLOCK_REALTIME, slack=0.0):
    before, value, after = time.clock_gettime(clock), reading(), time.clock_gettime(clock)
    assert before - slack - 1e-5 <= value <= after + 1e-5, (name, before, value, after)


def read_words(index, unit, number, *arguments):
    call(number, *arguments)
    return words[index] + words[index + 1] / unit


def touched(reading):
    os.utime(path)
    return reading()


time.sleep(5)  # by now the host's clock is 4.5 s behind
for clock in time.CLOCK_REALTIME, time.CLOCK_MONOTONIC, time.CLOCK_BOOTTIME:
    check("clock_gettime", lambda: read_words(0, 1e9, CLOCK_GETTIME, clock, words), clock)
check("gettimeofday", lambda: read_words(0, 1e6, GETTIMEOFDAY, words, None))
check("time", lambda: call(TIME, None), slack=1)

file, name = os.open(path, os.O_CREAT), path.encode()
for source, reading in {
    "newfstatat": lambda: os.stat(path).st_mtime,
    "fstat": lambda: os.fstat(file).st_ctime,
    "stat": lambda: read_words(11, 1e9, STAT, name, words),
    "statx": lambda: read_words(14, 1e9, STATX, -100, name, 0, 0xFFF, words),
}.items():
    check(source, lambda: touched(reading), slack=TICK)

for moment in 1000, int(time.time()) - 1, int(time.time()) + 3600:
    for store in (lambda: os.utime(path, (moment, moment)),
                  lambda: call(UTIME, name, struct.pack("2l", moment, moment)),
                  lambda: call(UTIMES, name, struct.pack("4l", moment, 0, moment, 0))):
        os.utime(path)
        store()
        assert os.stat(path).st_mtime_ns == moment * 10**9, (moment, os.stat(path))

with socket.socket() as probe:
    for option in socket.SO_RCVTIMEO, socket.SO_SNDTIMEO:
        probe.setsockopt(socket.SOL_SOCKET, option, struct.pack("2l", 5, 0))
        assert struct.unpack("2l", probe.getsockopt(socket.SOL_SOCKET, option, 16)) == (5, 0)

print("all agree", flush=True)
register_store.serve()
