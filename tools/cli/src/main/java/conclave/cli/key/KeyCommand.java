package conclave.cli.key;

import picocli.CommandLine.Command;

/** Read and write etcd's keys. */
@Command(name = "key", header = "Read and write etcd's keys")
public final class KeyCommand {}
