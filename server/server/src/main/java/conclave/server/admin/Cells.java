package conclave.server.admin;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * An array of numbers for one writing thread and any number of readers, without memory fences and
 * without torn values.
 */
final class Cells {

  private static final VarHandle CELL = MethodHandles.arrayElementVarHandle(long[].class);

  private final long[] cells;

  Cells(int size) {
    cells = new long[size];
  }

  int size() {
    return cells.length;
  }

  /** Adds to a cell. Only the writing thread may call this. */
  void add(int index, long amount) {
    CELL.setOpaque(cells, index, cells[index] + amount);
  }

  /** Sets a cell. Only the writing thread may call this. */
  void set(int index, long value) {
    CELL.setOpaque(cells, index, value);
  }

  /** Reads a cell. Any thread may call this. */
  long get(int index) {
    return (long) CELL.getOpaque(cells, index);
  }
}
