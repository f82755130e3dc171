package conclave.backup.store;

import java.io.IOException;
import java.util.function.Function;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Signs the requests to a store for the region that it accepts. An endpoint without a given region
 * gets that of the default profile, or {@code us-east-1} if it refuses that region.
 */
final class S3Clients implements AutoCloseable {
  private final S3Client first;
  private final S3Client fallback;
  private volatile S3Client current;

  S3Clients(S3Settings settings) throws IOException {
    fallback = settings.clientBuilder().build();
    Region region = settings.regionToTry().orElse(null);
    first = region == null ? fallback : settings.clientBuilder().region(region).build();
    current = first;
  }

  /** Runs a request, and repeats it if the store may have refused its region. */
  <T> T call(Function<S3Client, T> request) throws IOException {
    S3Client client = current;
    try {
      return request.apply(client);
    } catch (S3Exception e) {
      if (client.equals(fallback) || !S3Failure.of(e).mayBeWrongRegion()) {
        throw e;
      }
      return repeat(request, e);
    } catch (RuntimeException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause.getClass().getName().equals("org.bouncycastle.crypto.IllegalKeyException")) {
          throw new IOException("With FIPS, the secret key for S3 needs at least 10 characters", e);
        }
        if (String.valueOf(cause.getMessage()).matches("(?s).*'(sso|signin)' service module.*")) {
          throw new IOException(
              "A profile of \"aws sso login\" or \"aws login\" can't be used directly. In ~/.aws/config, add a second profile with the line \"credential_process = aws configure export-credentials --profile NAME\", and name it with --s3-profile",
              e);
        }
      }
      if (e instanceof IllegalArgumentException || e instanceof IllegalStateException) {
        // The SDK evaluates a profile at the first request.
        throw new IOException("Check the settings for S3: " + e.getMessage(), e);
      }
      throw e;
    }
  }

  private <T> T repeat(Function<S3Client, T> request, S3Exception refusal) {
    try {
      T result = request.apply(fallback);
      current = fallback;
      return result;
    } catch (S3Exception e) {
      S3Failure failure = S3Failure.of(e);
      if (failure.isMissingFile()) {
        current = fallback;
      }
      // The region isn't the cause if both are refused, unless the first answer says so.
      throw failure.mayBeWrongRegion() && !S3Failure.of(refusal).isWrongRegion() ? refusal : e;
    }
  }

  @Override
  public void close() {
    fallback.close();
    if (!first.equals(fallback)) {
      first.close();
    }
  }
}
