package conclave.harness;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** MinIO, with the bucket "backups". .ci/install-minio installs it. */
public final class S3Server extends ChildProcess {
  public static final String ACCESS_KEY = "testuser";
  public static final String SECRET_KEY = "testsecret";

  private final String address;
  private final Path credentials;

  /** Starts the server on loopback. */
  public S3Server(Path home) throws IOException {
    this(home, "127.0.0.1:" + FreePorts.next(), List.of());
  }

  /**
   * Starts the server at an address.
   *
   * @param prefix precedes the command, as {@code nsenter} does
   */
  public S3Server(Path home, String address, List<String> prefix) throws IOException {
    super(home.resolve("minio.log"));
    this.address = address;
    credentials =
        Files.writeString(
            home.resolve("credentials"),
            "[default]\naws_access_key_id=%s\naws_secret_access_key=%s\n"
                .formatted(ACCESS_KEY, SECRET_KEY));
    Files.createDirectories(home.resolve("objects/backups"));
    start(
        Command.of(
                prefix,
                Installed.program("minio", "minio"),
                "server",
                "--quiet",
                "--address",
                address,
                "--certs-dir",
                home.resolve("certs").toString(),
                home.resolve("objects"))
            .variable("MINIO_ROOT_USER", ACCESS_KEY)
            .variable("MINIO_ROOT_PASSWORD", SECRET_KEY)
            .variable("MINIO_UPDATE", "off")
            .variable("MINIO_CALLHOME_ENABLE", "off")
            .variable("MINIO_BROWSER", "off"));
  }

  public URI endpoint() {
    return URI.create("http://" + address);
  }

  public Path credentialsFile() {
    return credentials;
  }

  /** Returns the arguments for a repository. The client needs no other source of settings. */
  public List<String> repository() {
    return List.of(
        "s3://backups/zk",
        "--s3-endpoint",
        endpoint().toString(),
        "--s3-region",
        "us-east-1",
        "--s3-credentials-file",
        credentials.toString());
  }
}
