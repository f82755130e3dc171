package conclave.cli.coordination;

import com.sun.jna.Function;
import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
import conclave.failover.internal.ProcessMark;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes Linux reparent orphaned descendants to this process instead of init, whatever their
 * environment, session or user. See PR_SET_CHILD_SUBREAPER in prctl(2).
 */
final class Subreaper {
  private static final int PR_SET_TIMERSLACK = 29;
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int RLIMIT_LOCKS = 10;
  private static final int P_ALL = 0;
  private static final int P_PID = 1;
  private static final int WNOHANG = 1;
  private static final int WEXITED = 4;
  private static final int WNOWAIT = 0x1000000;
  private static final int SIGINFO_INTS = 32;

  private final Function waitid;
  private final Function prlimit;
  private final Function prctl;

  private Subreaper() {
    NativeLibrary libc = NativeLibrary.getProcess();
    waitid = libc.getFunction("waitid");
    prlimit = libc.getFunction("prlimit64");
    prctl = libc.getFunction("prctl");
    if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) {
      throw new LastErrorException(Native.getLastError());
    }
  }

  private int prctl(int option, long value) {
    NativeLong unused = new NativeLong(0);
    return prctl.invokeInt(new Object[] {option, new NativeLong(value), unused, unused, unused});
  }

  /** Makes this process a subreaper. Returns null on other systems, and after a warning. */
  static @Nullable Subreaper become(Consumer<String> say) {
    if (!"Linux".equals(System.getProperty("os.name"))) {
      return null;
    }
    // Otherwise JNA runs ldconfig to find the folders of libraries.
    System.getProperties().putIfAbsent("jna.platform.library.path", "");
    try {
      return new Subreaper();
    } catch (LinkageError | LastErrorException e) {
      say.accept(
          "warning: can't become a subreaper, so programs of a stopped command may keep running: "
              + e);
      return null;
    }
  }

  /**
   * Sets a process's limit of file locks, which its new children inherit as their {@link
   * ProcessMark}, and returns the previous one. A lower hard limit or a missing permission prevents
   * the change.
   */
  long setLockLimit(ProcessHandle process, long limit) {
    int pid = (int) process.pid();
    long[] softAndHard = new long[2];
    if (prlimit.invokeInt(new Object[] {pid, RLIMIT_LOCKS, null, softAndHard}) == 0) {
      prlimit.invokeInt(new Object[] {pid, RLIMIT_LOCKS, new long[] {limit, softAndHard[1]}, null});
    }
    return softAndHard[0];
  }

  /** Sets the calling thread's timer slack, which its new children inherit. 0 is the default. */
  void setTimerSlack(long nanos) {
    prctl(PR_SET_TIMERSLACK, nanos);
  }

  /**
   * Reaps the children that have ended, without blocking.
   *
   * @param isReapedByJdk matches the process ids whose exit code a {@link Process} needs
   */
  void reap(LongPredicate isReapedByJdk) {
    int pid;
    while ((pid = waitid(P_ALL, 0, WNOWAIT)) != 0 && !isReapedByJdk.test(pid)) {
      waitid(P_PID, pid, 0);
    }
  }

  /** Returns the id of a child that has ended, or 0. */
  private int waitid(int idType, int id, int options) {
    int[] siginfo = new int[SIGINFO_INTS];
    waitid.invokeInt(new Object[] {idType, id, siginfo, WEXITED | WNOHANG | options});
    // si_pid follows three ints, and is aligned like a pointer.
    return siginfo[Native.POINTER_SIZE == Long.BYTES ? 4 : 3];
  }
}
