package conclave.server.host;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/** Lets a server use the files that a command has written for it as root. */
public final class FileOwners {
  private FileOwners() {}

  /** Like {@link #copy}, for a directory and its entries. */
  public static void copyToAll(Path from, Path directory) throws IOException {
    copy(from, directory);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        copy(from, file);
      }
    }
  }

  /** Gives a file of root the owner and group of another. Does nothing unless root calls it. */
  public static void copy(Path from, Path to) throws IOException {
    PosixFileAttributeView view =
        Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    if (view != null
        && "root".equals(System.getProperty("user.name"))
        && view.getOwner().getName().equals("root")) {
      PosixFileAttributes model = Files.readAttributes(from, PosixFileAttributes.class);
      view.setGroup(model.group());
      view.setOwner(model.owner());
    }
  }
}
