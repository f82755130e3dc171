package conclave.cli.coordination;

import conclave.failover.internal.ProcessMark;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A shell that stops the command if this JVM dies, which closes the shell's input. It finds
 * processes in Linux's {@code /proc}, and has no effect on other systems.
 *
 * <p>A lock may be released only when its stopped command has no process left. While {@code
 * conclave} runs, it is a subreaper, so Linux gives it every orphan of the command. If {@code
 * conclave} is killed, the orphans go to {@code init}, and this shell kills them. It knows the
 * processes that {@code conclave} has reported once a second, and recognises newer ones by what
 * they inherit:
 *
 * <ul>
 *   <li>the variable {@code CONCLAVE_CALL}, which a process loses by {@code env -i}, {@code su -}
 *       or setting its title;
 *   <li>the soft limit of file locks, which {@code su} and {@code runuser} reset on Debian and
 *       Ubuntu;
 *   <li>the timer slack, which the shell can read only with {@code CAP_SYS_NICE}.
 * </ul>
 *
 * <p>The timer slack has 39,999 values. If another command on the host has drawn the same one, the
 * shell also kills that command's newer processes.
 *
 * <p>A subreaper that outlives {@code conclave} would need no marks, but it would have to be the
 * command's parent. Commands rely on {@code conclave} being their parent: they signal {@code
 * $PPID}, or ask Linux for a signal at its death. Such a process could also be killed together with
 * {@code conclave}. So only a fencing token covers every case.
 */
final class CrashGuard {
  /**
   * Finds processes by the ids and start times in its last line of input, others by their mark, and
   * the descendants of both. Each gets SIGSTOP first, so that it can't fork or continue a script.
   * The guard of a nested lock is spared, because only that guard knows its command's mark.
   *
   * <p>A login by {@code su} removes the mark, but keeps the {@link #timerSlackNanos}. A search of
   * all processes misses a job that keeps restarting itself, so short ones of the newest ids
   * follow. A marked process that has ended meanwhile may have left a child, and causes another
   * round.
   *
   * <p>The shell exits if it can't fork, so {@code finish} uses only built-in commands. Children
   * get their signals first, because {@code su} stops itself beside a stopped child. The shell does
   * nothing if {@code /proc} belongs to another namespace.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM USR1 USR2 ALRM TSTP
      signal=$1 mark=$2 slack=$3 since=$4 found=' ' before= known= complete=
      echo
      while read -r line; do known=$line; done
      read -r own _ < /proc/self/stat && [ "$own" = $$ ] || exit
      stop() {
        for dir in /proc/$1; do
          case $guards in *"$dir/"*) continue ;; esac
          read -r stat < "$dir/stat" || continue
          set -- ${stat##*) }
          pid=${dir#/proc/} parent=$2 started=${20}
          case $found$marked$known in
            *" $pid "*) continue ;;
            *" $parent "* | *"$dir/"* | *"($pid@$started)"*) ;;
            *) case $slacked in *"$dir/"*) [ "$started" -ge "$since" ] ;; *) false ;; esac || continue ;;
          esac
          kill -s STOP "$pid" && found=" $pid$found"
        done
      }
      search() {
        guards=$(grep -lF CONCLAVE_GUARD=crash-guard /proc/$1/environ)
        slacked=$(grep -lx "$slack" /proc/$1/timerslack_ns)
        marked=$(grep -lF "$mark" /proc/$1/limits /proc/$1/environ)
        stop "$1"
        for file in $marked; do [ -e "$file" ] || before=; done
      }
      finish() {
        [ "$complete" ] || before=
        while [ "$found" != "$before" ]; do before=$found; stop '[0-9]*'; done
        kill -s "$signal" $found
        [ "$signal" = KILL ] || kill -s CONT $found
      }
      trap finish EXIT
      while [ "$found" != "$before" ]; do
        before=$found
        search '[0-9]*'
        for attempt in 1 2 3 4 5 6 7 8 9 10; do
          read -r _ _ _ _ newest < /proc/loadavg && search "${newest%??}[0-9]*"
        done
      done
      complete=yes
      """;

  private static final long UPDATE_EVERY_NANOS = 1_000_000_000;

  /** Other threads don't write to the shell, so a full pipe can't block the watchdog. */
  private final Thread owner = Thread.currentThread();

  private final ProcessMark mark;
  private final OnLoss onLoss;
  private volatile @Nullable Process shell;
  private boolean isDisarmed;
  private long nextUpdateNanos = System.nanoTime();

  CrashGuard(ProcessMark mark, OnLoss onLoss) {
    this.mark = mark;
    this.onLoss = onLoss;
  }

  /**
   * Returns the timer slack for the command. It is below Linux's default of 50 µs, so it delays no
   * timer. Reading it needs CAP_SYS_NICE, and so few values can't replace the mark.
   */
  long timerSlackNanos() {
    return 10_001 + mark.number() % 39_999;
  }

  /**
   * Starts the shell in a session of its own, where it survives a SIGKILL to this process group.
   */
  synchronized void arm() throws IOException {
    if (isDisarmed || onLoss == OnLoss.ignore || !new File("/bin/sh").canExecute()) {
      return;
    }
    List<String> command = new ArrayList<>();
    Stream.of("/usr/bin/setsid", "/bin/setsid")
        .filter(program -> new File(program).canExecute())
        .findFirst()
        .ifPresent(command::add);
    String signal = onLoss == OnLoss.kill ? "KILL" : "TERM";
    long sinceTicks =
        ProcessStat.of(ProcessHandle.current()).map(ProcessStat::startTicks).orElse(0L);
    Stream.of(
            "/bin/sh",
            "-c",
            SCRIPT,
            "crash-guard",
            signal,
            mark.number(),
            timerSlackNanos(),
            sinceTicks)
        .forEach(word -> command.add(word.toString()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.DISCARD);
    // Variables such as SHELLOPTS would change the script's meaning.
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().put("CONCLAVE_GUARD", "crash-guard");
    Process started = builder.start();
    shell = started;
    // The shell prints a line when it is ready.
    started.getInputStream().read();
  }

  /** Waits for a start in progress, so that a new shell isn't taken for the command's orphan. */
  synchronized boolean isShell(long pid) {
    Process current = shell;
    return current != null && current.pid() == pid;
  }

  boolean isUpdateDue() {
    return Thread.currentThread().equals(owner)
        && shell != null
        && System.nanoTime() - nextUpdateNanos >= 0;
  }

  /**
   * Identifies the command's processes to the shell, because a login removes their mark. Replaces a
   * shell that was killed.
   */
  void update(List<ProcessHandle> processes) {
    nextUpdateNanos = System.nanoTime() + UPDATE_EVERY_NANOS;
    StringBuilder line = new StringBuilder();
    for (ProcessHandle each : processes) {
      // The handle notices if another process has taken the id.
      ProcessStat.of(each)
          .filter(stat -> each.isAlive())
          .ifPresent(stat -> line.append("(" + each.pid() + "@" + stat.startTicks() + ")"));
    }
    try {
      if (!Objects.requireNonNull(shell).isAlive()) {
        arm();
      }
      OutputStream input = Objects.requireNonNull(shell).getOutputStream();
      input.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
      input.flush();
    } catch (IOException | OutOfMemoryError noShell) {
      // The next update starts another one.
    }
  }

  /** Ends the shell without an effect on other processes. */
  synchronized void disarm() {
    isDisarmed = true;
    Process current = shell;
    if (current != null) {
      current.toHandle().destroyForcibly();
    }
  }
}
