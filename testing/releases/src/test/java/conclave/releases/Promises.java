package conclave.releases;

import java.io.IOException;
import java.util.List;

/** What releases have promised together. */
record Promises(List<Release> releases, Facts superseded) {
  static Promises of(List<Release> releases) throws IOException {
    return new Promises(releases, Facts.read(Release.RESOURCES.resolve("superseded.txt")));
  }

  Facts about(Surface surface) throws IOException {
    Facts all = new Facts();
    for (Release release : Release.since(surface.fileName(), releases)) {
      all.addAll(Facts.read(release.file(surface.fileName())));
    }
    return all.except(superseded);
  }
}
