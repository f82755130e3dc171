"""Tries one of kazoo's locks: kazoo_contender.py HOSTS PATH CLASS [PATTERN...].

Prints "held" or "busy", and keeps the session until standard input ends.
"""

import sys

from kazoo.client import KazooClient

hosts, path, kind, *patterns = sys.argv[1:]
client = KazooClient(hosts=hosts, timeout=40)
client.start(timeout=60)
if kind == "Election":
    lock = client.Election(path, "python").lock
else:
    lock = getattr(client, kind)(path, "python", extra_lock_patterns=patterns)
print("held" if lock.acquire(blocking=False) else "busy", flush=True)
sys.stdin.read()
client.stop()
