package conclave.licenses;

import java.util.List;
import java.util.stream.Stream;

/** A shipped jar, the work that it is, and the other works whose code it contains. */
record Component(Jar jar, Work work, List<Work> contained) {

  List<Work> works() {
    return Stream.concat(Stream.of(work), contained.stream()).toList();
  }

  /** The SPDX identifiers of all the components' licences, sorted. */
  static List<String> licenseIds(List<Component> components) {
    return components.stream()
        .flatMap(component -> component.works().stream())
        .flatMap(work -> work.licenseIds().stream())
        .distinct()
        .sorted()
        .toList();
  }
}
