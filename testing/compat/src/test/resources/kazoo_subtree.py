"""Works in the existing subtree /app as its owner, with and without a chroot."""
import sys

from kazoo.client import KazooClient

for chroot, prefix in [("", "/app"), ("/app", "")]:
    client = KazooClient(sys.argv[1] + chroot, auth_data=[("digest", "app:secret")])
    client.start(timeout=60)
    client.ensure_path(prefix or "/")
    client.ensure_path(prefix + "/kazoo/a")
    client.create(prefix + "/kazoo/b/c-", sequence=True, makepath=True)
    with client.Lock(prefix + "/kazoo/lock"):
        pass
    client.stop()
print("the subtree works")
