package conclave.server.config;

import conclave.server.config.Setting.Source;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Collects the declarations of {@link Settings} while that class is initialized. */
final class SettingTable {
  /** The note of a setting that ZooKeeper lacks. */
  static final String OWN = "Conclave only";

  private final List<Section> sections = new ArrayList<>();

  /**
   * A group of settings.
   *
   * @param title a heading of the reference, or a row of its table of settings without effect
   */
  record Section(String title, boolean hasEffect, List<Setting<?>> settings) {}

  /** Begins the section of the following declarations. */
  void section(String title) {
    sections.add(new Section(title, true, new ArrayList<>()));
  }

  /**
   * Begins a section of settings without effect.
   *
   * @param ignored keys that are accepted with any value, separated by spaces
   */
  void withoutEffect(String title, String ignored) {
    sections.add(new Section(title, false, new ArrayList<>()));
    for (String name : ignored.split(" ", -1)) {
      if (!name.isEmpty()) {
        ignored(name).add();
      }
    }
  }

  private List<Setting<?>> current() {
    return sections.get(sections.size() - 1).settings();
  }

  /** A setting of ZooKeeper that no system property sets. */
  <T> Declaration<T> inFile(String name, SettingType<T> type) {
    return new Declaration<>(current(), Source.FILE, name, type);
  }

  /** A setting of ZooKeeper that {@code -Dzookeeper.NAME} sets, too. */
  <T> Declaration<T> property(String name, SettingType<T> type) {
    return new Declaration<>(current(), Source.FILE_OR_PROPERTY, name, type);
  }

  /** A {@link #property} that is {@linkplain Declaration#lenient lenient}. */
  <T> Declaration<T> lenient(String name, SettingType<T> type) {
    return property(name, type).lenient();
  }

  /** A setting that ZooKeeper lacks. {@code -Dzookeeper.NAME} sets it, too. */
  <T> Declaration<T> own(String name, SettingType<T> type) {
    return property(name, type).note(OWN);
  }

  /** A setting that ZooKeeper lacks, and that no system property sets. */
  <T> Declaration<T> ownInFile(String name, SettingType<T> type) {
    return inFile(name, type).note(OWN);
  }

  /** A lenient setting of ZooKeeper that {@code -DNAME} sets, but not the file. */
  <T> Declaration<T> onCommandLine(String name, SettingType<T> type) {
    return new Declaration<>(current(), Source.PROPERTY, name, type).lenient();
  }

  /** A system property that the JVM, a library or the command line reads. */
  <T> Declaration<T> external(String name, SettingType<T> type) {
    return new Declaration<>(current(), Source.EXTERNAL, name, type);
  }

  /** A key that is accepted with any value. */
  Declaration<String> ignored(String name) {
    return inFile(name, SettingType.ignored());
  }

  List<Section> sections() {
    return Collections.unmodifiableList(sections);
  }

  /** Returns all settings, each followed by its twin. */
  List<Setting<?>> settings() {
    List<Setting<?>> all = new ArrayList<>();
    for (Section section : sections) {
      for (Setting<?> setting : section.settings()) {
        all.add(setting);
        if (setting.twin != null) {
          all.add(setting.twin);
        }
      }
    }
    return Collections.unmodifiableList(all);
  }
}
