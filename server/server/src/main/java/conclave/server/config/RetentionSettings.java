package conclave.server.config;

import conclave.keyspace.Retention;
import conclave.protocol.DurationText;
import java.time.Duration;
import java.util.regex.Pattern;

/** Reads the settings for automatic compaction, which take the values of etcd's flags. */
final class RetentionSettings {
  private static final Pattern COUNT = Pattern.compile("\\d{1,12}");

  private RetentionSettings() {}

  static Retention read(SettingLookup options) {
    SettingText mode = options.text(Settings.ETCD_AUTO_COMPACTION_MODE);
    SettingText amount = options.text(Settings.ETCD_AUTO_COMPACTION_RETENTION);
    String name = mode.textOrNull();
    String text = amount.textOrNull();
    if (name == null || name.equals("periodic")) {
      return text == null ? Retention.DEFAULT : periodic(amount, text);
    }
    if (!name.equals("revision")) {
      mode.refuse("use periodic or revision");
    } else if (text == null) {
      // As in etcd, whose default retention is 0.
      return new Retention.All();
    } else if (!COUNT.matcher(text).matches()) {
      amount.refuse("use the number of revisions to keep, or 0 to keep all");
    } else {
      long count = Long.parseLong(text);
      return count == 0 ? new Retention.All() : new Retention.Revisions(count);
    }
    return Retention.DEFAULT;
  }

  private static Retention periodic(SettingText setting, String text) {
    try {
      Duration period = DurationText.parseAsEtcd(text, Duration.ofHours(1));
      // Rounded up, because 0 keeps all.
      return period.isZero()
          ? new Retention.All()
          : new Retention.Periodic(period.plusNanos(999_999).toMillis());
    } catch (IllegalArgumentException e) {
      setting.refuse("use a period such as 30m or 1h30m, a number of hours, or 0 to keep all");
      return Retention.DEFAULT;
    }
  }
}
