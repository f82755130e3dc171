package conclave.compat;

import java.util.List;

/**
 * JVM flags for short-lived processes: less compilation, larger pages, and no data for tools. The
 * tests mostly start processes, and these flags save a fifth of the time.
 */
public final class ShortLife {
  public static final List<String> FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:CompileThresholdScaling=5",
          "-XX:+UseTransparentHugePages",
          "-XX:-UsePerfData");

  private ShortLife() {}
}
