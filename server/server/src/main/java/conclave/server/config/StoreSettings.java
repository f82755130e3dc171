package conclave.server.config;

import conclave.server.config.ServerConfig.StoreType;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The settings that each key store and trust store has.
 *
 * @param certificate null for a trust store
 */
record StoreSettings(
    Setting<Path> location,
    Setting<Secret> password,
    Setting<Path> passwordPath,
    Setting<StoreType> type,
    @Nullable Setting<Path> certificate) {
  private static final SettingType<StoreType> TYPE =
      SettingType.constant(
              StoreType.JKS,
              "use JKS, PEM, PKCS12 or BCFKS, or remove it if the file's name ends in .jks, .pem, .p12 or .bcfks")
          .noDefault("by name or content");

  /**
   * Declares {@code ssl.STORE.*} and their twins.
   *
   * @param byDefault the store that applies without a location
   */
  static StoreSettings declare(
      SettingTable tls, String store, String byDefault, String note, String help) {
    String prefix = "ssl." + store + ".";
    SettingType<Path> path = SettingType.path();
    return new StoreSettings(
        tls.property(prefix + "location", path.noDefault(byDefault)).twin().note(note).help(help),
        tls.property(prefix + "password", SettingType.secret())
            .twin()
            .note(note)
            .help("The store has this password."),
        tls.property(prefix + "passwordPath", path)
            .twin()
            .note(note)
            .help("A file with the store's password. It takes precedence."),
        tls.property(prefix + "type", TYPE).twin().note(note).help("The store has this format."),
        store.endsWith("keyStore")
            ? tls.own(prefix + "certificate", path)
                .twin()
                .help("A separate file with the certificates of the store's PEM key.")
            : null);
  }
}
