package conclave.console.history;

import conclave.protocol.TxnHeader;

/**
 * A row of the history: one change, or the last change of a recursive deletion.
 *
 * @param path of the change, or the top of the deletion
 * @param count the changes that the row stands for
 * @param firstZxid that of the first of these changes
 */
record Row<T>(T change, String path, long count, long firstZxid) {
  static <T> Row<T> single(TxnHeader header, T change, String path) {
    return new Row<>(change, path, 1, header.zxid());
  }
}
