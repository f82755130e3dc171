package conclave.backup.repository;

/** A file of a repository is missing, or its content is wrong; see {@link Confirmation}. */
public final class DamagedFileException extends RefusedBackupException {
  private final String name;
  private boolean isVerifiedContent;

  DamagedFileException(String name, String problem) {
    super(
        name
            + " "
            + problem
            + "."
            + (name.equals(Repository.INDEX)
                ? " \"conclave backup reindex\" rebuilds it from the other files."
                : ""));
    this.name = name;
  }

  String name() {
    return name;
  }

  /** Marks damage in bytes whose checksums are right; another read would find it again. */
  DamagedFileException inVerifiedContent() {
    isVerifiedContent = true;
    return this;
  }

  boolean isVerifiedContent() {
    return isVerifiedContent;
  }
}
