package conclave.state;

import conclave.protocol.Paths;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Computes the tree's digest after another server's transaction, without applying it. Parts of the
 * transaction that don't fit the tree have no effect, as in {@link Applier}.
 */
final class DigestPreview {
  private final Overlay overlay;
  private final TxnHeader header;

  private DigestPreview(Tree tree, TxnHeader header) {
    this.overlay = new Overlay(tree, true);
    this.header = header;
  }

  /**
   * Whether the tree has this digest after the transaction. For a plain create with the flag of
   * containers, as Go's client sends it, ZooKeeper computes the digest of a container.
   */
  static boolean fits(Tree tree, TxnHeader header, Txn txn, long digest) {
    if (after(tree, header, txn) == digest) {
      return true;
    }
    if (!(txn instanceof Txn.Create plain)) {
      return false;
    }
    Txn container =
        new Txn.CreateContainer(plain.path(), plain.data(), plain.acl(), plain.parentCVersion());
    return after(tree, header, container) == digest;
  }

  private static long after(Tree tree, TxnHeader header, Txn txn) {
    DigestPreview preview = new DigestPreview(tree, header);
    preview.overlay.begin();
    preview.add(txn);
    return preview.overlay.digest();
  }

  private void add(Txn txn) {
    if (txn instanceof Txn.Multi multi && !multi.isRefused()) {
      multi.txns().forEach(this::add);
    } else if (txn instanceof Txn.CreateNode create) {
      create(create);
    } else if (txn instanceof Txn.Delete delete) {
      delete(delete.path());
    } else if (txn instanceof Txn.CloseSession close) {
      Set<String> paths = new LinkedHashSet<>(overlay.ephemeralsOf(header.clientId()).keySet());
      paths.addAll(Objects.requireNonNullElse(close.paths(), Set.of()));
      overlay.removeAll(paths, header.zxid());
    } else if (txn instanceof Txn.SetData set) {
      PendingZnode node = overlay.find(set.path());
      if (node != null) {
        overlay.setData(node, set.data(), set.version(), header.zxid(), header.timeMs());
      }
    } else if (txn instanceof Txn.SetAcl set) {
      PendingZnode node = overlay.find(set.path());
      if (node != null) {
        PendingZnode changed = overlay.change(node);
        changed.aversion = set.version();
        overlay.put(changed, header.zxid());
      }
    }
  }

  private void create(Txn.CreateNode txn) {
    PendingZnode parent = overlay.find(Paths.parent(txn.path()));
    if (parent != null && overlay.find(txn.path()) == null) {
      overlay.create(parent, txn, header.clientId(), header.zxid(), header.timeMs());
    }
  }

  private void delete(String path) {
    PendingZnode parent = overlay.find(Paths.parent(path));
    PendingZnode node = overlay.find(path);
    if (parent != null && node != null) {
      overlay.remove(parent, node, header.zxid());
    }
  }
}
