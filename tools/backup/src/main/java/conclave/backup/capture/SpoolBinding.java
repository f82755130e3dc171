package conclave.backup.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.files.PrivateFiles;
import conclave.backup.repository.Index;
import conclave.backup.repository.NoRepositoryException;
import conclave.backup.repository.Repository;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * The file in which a named spool remembers the location and the id of its repository. Without it,
 * an empty mount point would look like the place for a new repository.
 */
record SpoolBinding(Path file, Repository repository) {

  /**
   * Reads the index. Creates the repository only if the spool hasn't served one at this location.
   *
   * @param hasFiles whether files wait in the spool, which proves that there was a repository
   * @throws IOException if the remembered repository isn't there
   */
  Index open(boolean hasFiles) throws IOException {
    String remembered = remembered();
    boolean isBound = remembered.startsWith(repository + "\n") && remembered.endsWith("\n");
    Index index;
    try {
      index = isBound || hasFiles ? repository.index() : repository.openOrCreate();
    } catch (NoRepositoryException e) {
      throw isBound || hasFiles ? absent("is empty") : e;
    }
    if (isBound && !remembered.equals(text(index))) {
      throw absent("has another repository");
    }
    return index;
  }

  void remember(Index index) throws IOException {
    if (!remembered().equals(text(index))) {
      try (FileChannel out = PrivateFiles.create(file)) {
        Channels.newOutputStream(out).write(text(index).getBytes(UTF_8));
        out.force(true);
      }
    }
  }

  private String remembered() throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
  }

  private String text(Index index) {
    return repository + "\n" + HexFormat.of().toHexDigits(index.repositoryId()) + "\n";
  }

  private IOException absent(String state) {
    return new IOException(
        "The spool's repository is missing: %s %s. Is its disk mounted? To give up that repository, stop the backup and empty %s"
            .formatted(repository, state, file.getParent()));
  }
}
