package conclave.licenses;

import java.util.List;

/**
 * A project whose code Conclave ships. {@code works.xml} explains the components; those that it
 * omits are empty.
 */
record Work(
    String name, String license, List<String> copyrights, String source, String text, String purl) {

  /** The SPDX identifiers in the licence expression. */
  List<String> licenseIds() {
    return List.of(license.split(" (AND|OR) "));
  }
}
