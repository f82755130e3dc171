package conclave.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.protocol.FileText;
import conclave.server.Version;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A prefix in a bucket of S3 or of a compatible store. Uploads have a length and {@code
 * Content-MD5} instead of chunks and trailing checksums, which many such stores refuse.
 */
public final class S3Store implements ObjectStore {
  public static final String SCHEME = "s3://";

  private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

  /** Ends an upload that the store has stopped reading; sockets have no timeout for writes. */
  private static final long SLOWEST_BYTES_PER_SECOND = 100_000;

  private final S3Client client;
  private final String bucket;
  private final String prefix;
  private volatile boolean hasConditionalWrites = true;

  /** Some stores never match a tag in quotes, so each mismatch switches the form. */
  private volatile boolean quotesTags = true;

  private S3Store(S3Client client, String bucket, String prefix) {
    this.client = client;
    this.bucket = bucket;
    this.prefix = prefix;
  }

  /**
   * Creates a client, without a request. The SDK's usual sources supply the arguments that are
   * null.
   *
   * @param location {@code s3://bucket/prefix}
   * @param credentialsFile in the format of {@code ~/.aws/credentials}, with the profile "default"
   * @throws IllegalArgumentException if an argument is unusable
   */
  public static ObjectStore at(
      String location,
      @Nullable URI endpoint,
      @Nullable String region,
      @Nullable Path credentialsFile)
      throws IOException {
    String[] parts = location.substring(SCHEME.length()).split("/+");
    if (parts.length == 0 || parts[0].isEmpty()) {
      throw new IllegalArgumentException(location + " names no bucket");
    }
    S3ClientBuilder builder =
        S3Client.builder()
            .defaultsMode(DefaultsMode.STANDARD)
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(CONNECT_TIMEOUT)
                    .socketTimeout(READ_TIMEOUT))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    if (endpoint != null) {
      if (!endpoint.toString().matches("https?://.+")) {
        throw new IllegalArgumentException("The endpoint must begin with https:// or http://");
      }
      builder.endpointOverride(endpoint).forcePathStyle(true).region(Region.US_EAST_1);
    }
    if (region != null) {
      builder.region(Region.of(region));
    }
    if (credentialsFile != null) {
      builder.credentialsProvider(credentialsIn(credentialsFile));
    }
    try {
      return new S3Store(
          builder.build(),
          parts[0],
          Stream.of(parts).skip(1).map(part -> part + "/").collect(Collectors.joining()));
    } catch (SdkException e) {
      throw new IllegalArgumentException(
          "S3's settings are incomplete; check --s3-region: " + e.getMessage(), e);
    }
  }

  private static ProfileCredentialsProvider credentialsIn(Path file) throws IOException {
    String text = FileText.decode(Files.readAllBytes(file));
    try {
      ProfileFile profiles =
          ProfileFile.builder()
              .type(ProfileFile.Type.CREDENTIALS)
              .content(new ByteArrayInputStream(text.getBytes(UTF_8)))
              .build();
      var provider =
          ProfileCredentialsProvider.builder().profileFile(profiles).profileName("default").build();
      provider.resolveCredentials();
      return provider;
    } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
      // The cause may quote the secret.
      throw new IllegalArgumentException(
          file + " needs the lines [default], aws_access_key_id=... and aws_secret_access_key=...");
    }
  }

  @Override
  public void put(String name, Path file) throws IOException {
    PutObjectRequest request =
        upload(name, Md5Utils.md5AsBase64(file.toFile()), Files.size(file)).build();
    call(() -> client.putObject(request, RequestBody.fromFile(file)));
  }

  private PutObjectRequest.Builder upload(String name, String md5, long bytes) {
    Duration limit = READ_TIMEOUT.plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND);
    return PutObjectRequest.builder()
        .bucket(bucket)
        .key(prefix + name)
        .contentMD5(md5)
        .overrideConfiguration(options -> options.apiCallAttemptTimeout(limit));
  }

  @Override
  public @Nullable InputStream open(String name, long offset) throws IOException {
    try {
      return client.getObject(
          get ->
              get.bucket(bucket)
                  .key(prefix + name)
                  .range(offset == 0 ? null : "bytes=" + offset + "-"));
    } catch (NoSuchKeyException e) {
      return null;
    } catch (SdkException | UncheckedIOException e) {
      throw failure(e);
    }
  }

  @Override
  public @Nullable Version read(String name) throws IOException {
    try {
      var object = client.getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name));
      return new Version(object.asByteArray(), object.response().eTag());
    } catch (NoSuchKeyException e) {
      return null;
    } catch (SdkException | UncheckedIOException e) {
      throw failure(e);
    }
  }

  @Override
  public boolean replace(String name, @Nullable Version expected, byte[] bytes) throws IOException {
    PutObjectRequest.Builder request = upload(name, Md5Utils.md5AsBase64(bytes), bytes.length);
    boolean isConditional = hasConditionalWrites;
    boolean isQuoted = quotesTags;
    if (isConditional && expected == null) {
      request.ifNoneMatch("*");
    } else if (isConditional && expected != null) {
      request.ifMatch(isQuoted ? expected.tag() : expected.tag().replace("\"", ""));
    }
    try {
      client.putObject(request.build(), RequestBody.fromBytes(bytes));
      return true;
    } catch (S3Exception e) {
      int status = e.statusCode();
      if (isConditional && status == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
        LOG.warn(
            "{} has no conditional writes. Run only one of create, follow and prune at a time.",
            this);
        hasConditionalWrites = false;
      } else if (status != HttpURLConnection.HTTP_PRECON_FAILED
          && status != HttpURLConnection.HTTP_CONFLICT) {
        throw failure(e);
      }
      quotesTags = !isQuoted;
      return false;
    } catch (SdkException | UncheckedIOException e) {
      throw failure(e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
    } catch (NoSuchKeyException alreadyDeleted) {
      // Amazon's S3 reports a success here.
    } catch (SdkException | UncheckedIOException e) {
      throw failure(e);
    }
  }

  @Override
  public List<Listed> list(String folderPrefix) throws IOException {
    return call(
        () ->
            client
                .listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix + folderPrefix))
                .contents()
                .stream()
                .map(
                    object ->
                        new Listed(
                            object.key().substring(prefix.length()),
                            object.lastModified().toEpochMilli()))
                .toList());
  }

  private static <T> T call(Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (SdkException | UncheckedIOException e) {
      throw failure(e);
    }
  }

  private static IOException failure(RuntimeException e) {
    return new IOException(e.getMessage(), e);
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public String toString() {
    return SCHEME + bucket + "/" + prefix;
  }
}
