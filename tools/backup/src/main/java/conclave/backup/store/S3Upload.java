package conclave.backup.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/** A multipart upload to S3. */
final class S3Upload implements MultipartStore.Upload {
  private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);

  /** Amazon may need minutes to join the parts, and sends white space meanwhile. */
  private static final Duration COMPLETION_LIMIT = Duration.ofMinutes(15);

  private final S3Clients clients;
  private final String bucket;
  private final String key;
  private final String id;
  private final Function<S3Failure, IOException> explanation;
  private final Map<Integer, CompletedPart> sent = new TreeMap<>();
  private boolean isConditional = true;

  S3Upload(
      S3Clients clients,
      String bucket,
      String key,
      String id,
      Function<S3Failure, IOException> explanation) {
    this.clients = clients;
    this.bucket = bucket;
    this.key = key;
    this.id = id;
    this.explanation = explanation;
  }

  @Override
  public void send(FilePart part) throws IOException {
    UploadPartRequest request =
        UploadPartRequest.builder()
            .bucket(bucket)
            .key(key)
            .uploadId(id)
            .partNumber(part.number())
            .contentMD5(part.md5())
            .overrideConfiguration(
                options -> options.apiCallTimeout(Timeouts.ofTransfer(part.bytes())))
            .build();
    RequestBody body =
        RequestBody.fromContentProvider(part::open, part.bytes(), "application/octet-stream");
    try {
      String tag = clients.call(s3 -> s3.uploadPart(request, body)).eTag();
      sent.put(part.number(), CompletedPart.builder().partNumber(part.number()).eTag(tag).build());
    } catch (SdkException | UncheckedIOException e) {
      throw explanation.apply(S3Failure.of(e));
    }
  }

  /** The condition keeps a repeated upload from adding a version of the whole file. */
  @Override
  public void complete(List<FilePart> parts) throws IOException {
    CompleteMultipartUploadRequest request =
        CompleteMultipartUploadRequest.builder()
            .bucket(bucket)
            .key(key)
            .uploadId(id)
            .multipartUpload(upload -> upload.parts(sent.values()))
            .ifNoneMatch(isConditional ? "*" : null)
            .overrideConfiguration(options -> options.apiCallTimeout(COMPLETION_LIMIT))
            .build();
    try {
      // The status 200 is sent before the parts are joined, so only the body proves a success.
      String tag = clients.call(s3 -> s3.completeMultipartUpload(request)).eTag();
      if (tag == null && !isStored(parts)) {
        throw SdkException.create("the completion of an upload has an empty answer", null);
      }
    } catch (SdkException | UncheckedIOException e) {
      S3Failure failure = S3Failure.of(e);
      if ((failure.isFailedCondition() || failure.isMissingUpload()) && isStored(parts)) {
        // An earlier attempt has succeeded, and its answer was lost.
        abort();
      } else if (isConditional && (failure.isNotImplemented() || failure.isFailedCondition())) {
        // The store lacks conditions, or its file is truncated.
        isConditional = false;
        complete(parts);
      } else {
        throw explanation.apply(failure);
      }
    }
  }

  private boolean isStored(List<FilePart> parts) throws IOException {
    try {
      return Objects.equals(
          clients.call(s3 -> s3.headObject(head -> head.bucket(bucket).key(key))).contentLength(),
          parts.stream().mapToLong(FilePart::bytes).sum());
    } catch (NoSuchKeyException e) {
      return false;
    } catch (SdkException | UncheckedIOException e) {
      throw explanation.apply(S3Failure.of(e));
    }
  }

  @Override
  public void abort() {
    // The SDK sends no request on an interrupted thread.
    boolean wasInterrupted = Thread.interrupted();
    try {
      clients.call(
          s3 -> s3.abortMultipartUpload(abort -> abort.bucket(bucket).key(key).uploadId(id)));
    } catch (NoSuchUploadException ended) {
      // The store has no parts.
    } catch (IOException | SdkException | UncheckedIOException e) {
      LOG.warn(
          "Parts of {} stay in the bucket {} until a lifecycle rule removes them: {}",
          key,
          bucket,
          e.getMessage());
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
