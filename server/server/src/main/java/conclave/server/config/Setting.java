package conclave.server.config;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a setting; {@link Settings} has all of them.
 *
 * @param <T> the type of its value
 */
public final class Setting<T> {
  /** Where a setting can be given. All sources except {@link #EXTERNAL} also have a variable. */
  enum Source {
    FILE,
    /** The file, or {@code -Dzookeeper.NAME}. */
    FILE_OR_PROPERTY,
    /** The file, {@code -Dzookeeper.NAME}, or {@code -DNAME}. */
    FILE_OR_ANY_PROPERTY,
    /** Only {@code -DNAME}. */
    PROPERTY,
    /** Only {@code -DNAME}, which the JVM, a library or the command line reads. */
    EXTERNAL
  }

  private final String name;
  final SettingType<T> type;
  final Source source;
  final boolean isLenient;
  final boolean isDecimal;
  final String help;
  final String note;
  final @Nullable String familyPrefix;
  final @Nullable String wrongName;
  final @Nullable Setting<T> twin;
  private final @Nullable EtcdFlag etcdFlag;

  Setting(String name, SettingType<T> type, Declaration<T> declared, @Nullable Setting<T> twin) {
    this.name = name;
    this.type = type;
    this.twin = twin;
    source = declared.source;
    isLenient = declared.isLenient;
    isDecimal = declared.isDecimal;
    help = declared.help;
    note = declared.note;
    familyPrefix = declared.familyPrefix;
    wrongName = declared.wrongName;
    etcdFlag = declared.etcdFlag;
  }

  /** Returns the key in {@code zoo.cfg}. */
  public String name() {
    return name;
  }

  /** Returns the name of the system property, for a setting that can be given as one. */
  public String property() {
    return isOnlyProperty() ? name : SettingLookup.PREFIX + name;
  }

  /** Returns the usual spelling of the environment variable, such as {@code CONCLAVE_TICK_TIME}. */
  public String variable() {
    String words = name.replaceAll("([a-z])([A-Z])", "$1_$2").replace('.', '_');
    return Environment.PREFIX + words.toUpperCase(Locale.ROOT);
  }

  /** Returns the flag of etcd that is copied into this setting, or null. */
  public @Nullable EtcdFlag etcdFlag() {
    return etcdFlag;
  }

  /**
   * Returns the default.
   *
   * @throws IllegalStateException if there is none, or if it depends on the heap or other settings
   */
  public T byDefault() {
    T value = type.byDefault();
    if (value == null) {
      throw new IllegalStateException(name + " has no fixed default");
    }
    return value;
  }

  /** Whether no system property sets this setting. */
  public boolean isOnlyInFile() {
    return source == Source.FILE;
  }

  /** Whether this setting has no effect in a file, like {@code jute.maxbuffer}. */
  boolean isOnlyProperty() {
    return source == Source.PROPERTY || source == Source.EXTERNAL;
  }

  @Override
  public String toString() {
    return name;
  }
}
