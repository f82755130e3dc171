package conclave.licenses;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes {@code THIRD-PARTY.txt}, {@code sbom.cdx.json} and Debian's {@code copyright}. */
public final class Main {
  private Main() {}

  /**
   * Takes a product's name, its version, and a directory. There, it reads {@code jars.txt} from
   * {@code dependency:list} and writes its files.
   *
   * @throws IOException if a jar has no recorded licence, which fails the build
   */
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 3) {
      throw new IllegalArgumentException("Expected the arguments NAME VERSION DIRECTORY");
    }
    String name = arguments[0];
    String version = arguments[1];
    Path directory = Path.of(arguments[2]);
    Catalog catalog = new Catalog();
    List<Component> components = new ArrayList<>();
    for (Jar jar : Jar.listedIn(directory.resolve("jars.txt"))) {
      components.add(catalog.describe(jar));
    }
    Files.writeString(
        directory.resolve("THIRD-PARTY.txt"), ThirdPartyText.of(name + " " + version, components));
    Files.writeString(directory.resolve("sbom.cdx.json"), CycloneDx.of(name, version, components));
    Files.writeString(directory.resolve("copyright"), DebianCopyright.of(components));
  }
}
