import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1])
client.start()
try:
    with client.Lock("/locks/visits", extra_lock_patterns=["-lock-"]):
        if not client.exists("/visits"):
            client.create("/visits", b"0")
        data, stat = client.get("/visits")
        visits = int(data) + 1
        client.set("/visits", str(visits).encode(), version=stat.version)
        print("visit", visits)
finally:
    client.stop()
