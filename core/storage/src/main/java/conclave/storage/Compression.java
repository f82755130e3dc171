package conclave.storage;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The compression of snapshots ({@code snapshot.compression.method}). */
public enum Compression {
  NONE(""),
  GZIP("gz"),
  SNAPPY("snappy");

  private final String method;

  Compression(String method) {
    this.method = method;
  }

  public String suffix() {
    return method.isEmpty() ? "" : "." + method;
  }

  /** The method with this name in upper or lower case, or null. */
  public static @Nullable Compression of(String method) {
    for (Compression c : values()) {
      if (c.method.equals(method.toLowerCase(Locale.ROOT))) {
        return c;
      }
    }
    return null;
  }
}
