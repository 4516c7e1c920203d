"""Accepts mails and sends each once in the background. The argument adds a habit or a bug."""
import multiprocessing
import random
import sys
import threading
import time

from json_http import serve

mode, lock = sys.argv[1], threading.Lock()
waiting, sent = [], {}
while mode == "computes" and time.process_time() < 1.5:
    pass


def work():
    has_waited = False
    while True:
        time.sleep(0.05)
        if len(sent) >= 75 and not has_waited:  # this falls within the plan's clock jump
            has_waited = True
            multiprocessing.Event().wait(0.05)
        with lock:
            while waiting:
                sent.setdefault(waiting.pop(), time.monotonic())
            for mail, since in list(sent.items()):
                is_old = time.monotonic() - since > 4
                if (mode == "purges" and is_old) or (mode == "drops" and random.random() < 0.003):
                    del sent[mail]


def route(method, _, mail):
    if mode == "miswired":
        return 503, "fetch failed"
    with lock:
        if method == "GET":
            return 200, list(sent)
        waiting.append(mail)
        return 200, True


threading.Thread(target=work, daemon=True).start()
serve(route)
