package conclave.launch.etcd;

import conclave.launch.LaunchException;
import conclave.storage.FileNames;
import conclave.storage.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Exists while {@code conclave restore} writes a member, so that no server starts on a part. */
record RestoreMark(MemberDirectory directory) {
  /** A server that has started just before the restore has made it fail, and owns the files. */
  boolean isUnfinished() throws IOException {
    return Files.exists(file())
        && !directory.files().hasRunAsMember()
        && !directory.files().hasLogs();
  }

  void begin() throws IOException {
    if (isUnfinished()) {
      directory.deleteUnusedData();
    }
    directory.create();
    MemberDirectory.write(file(), "A restore has begun here.\n");
  }

  void end() throws IOException {
    if (Files.deleteIfExists(file())) {
      new RealDisk().forceDirectory(directory.home());
    }
  }

  void checkFinished() throws LaunchException, IOException {
    if (isUnfinished()) {
      throw MemberDirectory.refusal(
          "A restore into %s hasn't finished. Wait for it, or repeat it.", directory.path());
    }
  }

  private Path file() {
    return directory.home().resolve(FileNames.RESTORING);
  }
}
