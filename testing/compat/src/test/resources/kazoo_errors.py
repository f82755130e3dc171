"""Checks that kazoo survives errors that it doesn't know: errors.py HOST:PORT."""

import sys

from kazoo.client import KazooClient
from kazoo.exceptions import BadArgumentsError, UnimplementedError

LIMIT = 60

made = KazooClient(hosts=sys.argv[1], timeout=20)
made.start(timeout=LIMIT)
session = made.client_id

made.create("/full")
made.create("/zookeeper/quota/full")
made.create("/zookeeper/quota/full/zookeeper_limits", b"count=-1,bytes=-1;countHardLimit=1")
made.create("/zookeeper/quota/full/zookeeper_stats", b"count=1,bytes=0")


def raises(kind, call, *arguments, **options):
    answer = call(*arguments, **options)
    try:
        answer.get(timeout=LIMIT)
    except kind:
        return
    raise AssertionError("expected " + kind.__name__)


raises(BadArgumentsError, made.create_async, "/full/more")
transaction = made.transaction()
transaction.create("/full/more")
results = transaction.commit_async().get(timeout=LIMIT)
assert isinstance(results[0], BadArgumentsError), results
raises(UnimplementedError, made.reconfig_async, None, "3", None, -1)

assert made.get_async("/full").get(timeout=LIMIT)[1].version == 0
assert made.client_id == session
made.stop()
made.close()
print("all errors understood")
