package conclave.cli.backup;

import conclave.backup.repository.Encryption;
import conclave.backup.repository.Failures;
import conclave.backup.repository.Repository;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.Retries;
import conclave.backup.store.S3Settings;
import conclave.backup.store.S3Store;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for access to a repository. */
public final class RepositoryOptions {
  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      order = 60,
      description = "The repository's encryption key, as from \"openssl rand -hex 32\".")
  @Nullable Path keyFile;

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      order = 61,
      defaultValue = "${env:AWS_ENDPOINT_URL}",
      description = "An S3-compatible store. Default: $AWS_ENDPOINT_URL, else Amazon's.")
  @Nullable URI endpoint;

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      order = 62,
      defaultValue = "${env:AWS_REGION}",
      description = "The bucket's region. Default: $AWS_REGION.")
  @Nullable String region;

  @Option(
      names = "--s3-credentials-file",
      paramLabel = "FILE",
      order = 63,
      description = "A file like ~/.aws/credentials. Default: AWS's variables, files and roles.")
  @Nullable Path credentialsFile;

  @Option(
      names = "--s3-profile",
      paramLabel = "NAME",
      order = 64,
      description = "Take the credentials and the region from this profile of AWS's files.")
  @Nullable String profile;

  @Option(
      names = "--s3-host-style",
      order = 65,
      description = "Put the bucket into the endpoint's host name instead of the path.")
  boolean usesHostStyle;

  @Option(
      names = "--s3-sse",
      paramLabel = "ALGORITHM",
      order = 66,
      description = "Request server-side encryption of uploads: AES256 or aws:kms.")
  @Nullable String serverSideEncryption;

  @Option(
      names = "--s3-sse-kms-key-id",
      paramLabel = "ID",
      order = 67,
      description = "The key for --s3-sse aws:kms. Default: the store's.")
  @Nullable String kmsKeyId;

  static boolean isS3(String location) {
    return location.startsWith(S3Store.SCHEME);
  }

  /** Whether a location is a URL, or a directory with files of a repository. */
  public static boolean isRepository(String location) throws CommandFailure {
    return location.contains("://")
        || BackupCommand.explained(() -> Repository.isIn(Path.of(location)));
  }

  /** Returns the repository, without reading it yet. */
  Repository open(String location) throws CommandFailure {
    return open(location, Retries.PATIENT);
  }

  Repository open(String location, Retries retries) throws CommandFailure {
    if (location.isBlank() || (!isS3(location) && location.matches("\\w{2,}:/.*"))) {
      throw new CommandFailure(
          ExitCode.USAGE, "\"" + location + "\" is neither a directory nor s3://bucket/prefix.");
    }
    try {
      Encryption encryption = keyFile == null ? Encryption.NONE : Encryption.withKeyIn(keyFile);
      return new Repository(
          isS3(location)
              ? S3Store.at(
                  location,
                  new S3Settings(
                      endpoint,
                      usesHostStyle,
                      region,
                      profile,
                      credentialsFile,
                      serverSideEncryption,
                      kmsKeyId))
              : new DirectoryStore(Path.of(location)),
          encryption,
          retries);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, Failures.reason(e) + ".", e);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, e.getMessage() + ".", e);
    }
  }
}
