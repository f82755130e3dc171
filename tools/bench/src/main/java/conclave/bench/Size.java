package conclave.bench;

import java.time.Duration;

/** A single server or an ensemble. */
enum Size {
  ONE(1),
  THREE(3);

  private final int servers;

  Size(int servers) {
    this.servers = servers;
  }

  int servers() {
    return servers;
  }

  /**
   * The duration of the warm-up. It is longer for ensembles, because every server compiles its code
   * on the same cores.
   */
  Duration warmUp(Settings settings) {
    return settings.warmUp().multipliedBy(servers);
  }
}
