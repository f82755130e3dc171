package conclave.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import conclave.backup.store.AzureSettings;
import java.io.PrintStream;
import java.util.regex.Pattern;

/**
 * Hides a SAS or a URL's password that the user has given as an argument, in every message that
 * quotes it.
 */
final class SecretFilter extends PrintStream {
  private static final Pattern PASSWORD = Pattern.compile("(://[^\\s/:@]*:)[^\\s/]+@");

  private SecretFilter(PrintStream out) {
    super(out, true);
  }

  /** Filters standard error if an argument has a signature, an account's key or a password. */
  static void install(String... words) {
    String line = String.join(" ", words);
    if (line.contains("sig=") || line.contains("AccountKey=") || PASSWORD.matcher(line).find()) {
      System.setErr(new SecretFilter(System.err));
    }
  }

  /** A printed text arrives here in one piece, up to 8 KiB. ISO 8859-1 keeps all other bytes. */
  @Override
  public void write(byte[] bytes, int offset, int length) {
    String text =
        PASSWORD.matcher(new String(bytes, offset, length, ISO_8859_1)).replaceAll("$1***@");
    byte[] filtered = AzureSettings.withoutSecrets(text).getBytes(ISO_8859_1);
    super.write(filtered, 0, filtered.length);
  }
}
