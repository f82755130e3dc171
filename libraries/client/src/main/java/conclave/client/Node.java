package conclave.client;

import conclave.protocol.Stat;
import org.jspecify.annotations.Nullable;

/** A znode's data with its metadata. Null data isn't the same as empty data. */
public record Node(byte @Nullable [] data, Stat stat) {}
