package conclave.cli.backup;

import conclave.backup.repository.Encryption;
import conclave.backup.repository.Failures;
import conclave.backup.repository.Repository;
import conclave.backup.store.AzureSettings;
import conclave.backup.store.AzureStore;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.Retries;
import conclave.backup.store.S3Settings;
import conclave.backup.store.S3Store;
import conclave.backup.store.StoreNetwork;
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

  @Option(
      names = "--azure-sas-file",
      paramLabel = "FILE",
      order = 68,
      description =
          "A file with a SAS token. Default: $AZURE_STORAGE_SAS_TOKEN, else the pod's workload identity.")
  @Nullable Path sasFile;

  @Option(
      names = "--azure-endpoint",
      paramLabel = "URL",
      order = 69,
      description = "The storage account's URL. Default: that in Azure's public cloud.")
  @Nullable String azureEndpoint;

  @Option(
      names = "--store-ca-file",
      paramLabel = "FILE",
      order = 70,
      defaultValue = "${env:CONCLAVE_STORE_CA_FILE}",
      description = "A PEM file with a store's private CA. Default: $CONCLAVE_STORE_CA_FILE.")
  @Nullable Path caFile;

  static boolean isRemote(String location) {
    return location.startsWith(S3Store.SCHEME) || location.startsWith(AzureStore.SCHEME);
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
    if (location.isBlank()
        || (!isRemote(location) && location.matches("\\w{2,}:/.*|(.*[?&])?sig=.*"))) {
      throw misuse(
          "\""
              + location
              + "\" is neither a directory nor s3://bucket/prefix nor azure://account/container/prefix");
    }
    try {
      Encryption encryption = keyFile == null ? Encryption.NONE : Encryption.withKeyIn(keyFile);
      return new Repository(store(location), encryption, retries);
    } catch (IOException e) {
      throw misuse(Failures.reason(e));
    } catch (IllegalArgumentException e) {
      throw misuse(String.valueOf(e.getMessage()));
    }
  }

  /** The user may have typed a SAS in place of a location or a file. */
  private static CommandFailure misuse(String reason) {
    return new CommandFailure(ExitCode.USAGE, AzureSettings.withoutSecrets(reason) + ".");
  }

  private ObjectStore store(String location) throws IOException {
    if (location.startsWith(S3Store.SCHEME)) {
      return S3Store.at(
          location,
          new S3Settings(
              endpoint,
              usesHostStyle,
              region,
              profile,
              credentialsFile,
              serverSideEncryption,
              kmsKeyId,
              network()));
    }
    if (location.startsWith(AzureStore.SCHEME)) {
      return AzureStore.at(
          location, new AzureSettings(azureEndpoint, sasFile, System::getenv, network()));
    }
    return new DirectoryStore(Path.of(location));
  }

  private StoreNetwork network() throws IOException {
    return StoreNetwork.of(
        caFile == null || caFile.toString().isEmpty() ? null : caFile, System::getenv);
  }
}
