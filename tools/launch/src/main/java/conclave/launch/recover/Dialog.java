package conclave.launch.recover;

import conclave.consensus.Membership;
import conclave.launch.LaunchException;
import conclave.server.members.StoredMembers;
import java.nio.file.Path;
import java.util.List;

/** How a recovery informs and asks its operator. */
public interface Dialog {
  /** Whether nothing may be written. */
  boolean dryRun();

  /** Whether {@link #confirm} returns without asking. */
  boolean yes();

  void print(String line);

  default void printMembers(Membership members) {
    print("Members of the new ensemble:");
    StoredMembers.lines(members).lines().forEach(line -> print("  " + line));
  }

  /** Names the directories into which files were moved. */
  default void printKept(List<Path> places) {
    places.forEach(place -> print("The previous files are in " + place + "."));
  }

  /** Returns whether to write, and fails if the operator declines. */
  boolean confirm(String question) throws LaunchException;
}
