package conclave.backup.store;

import java.io.IOException;
import java.util.List;

/**
 * A store that limits the size of a request, and so of {@link #put}. {@link RetryingStore} sends it
 * large files in parts.
 */
interface MultipartStore extends ObjectStore {
  /** The upload of one file, for one thread. A call that has failed may be repeated. */
  interface Upload {
    void send(FilePart part) throws IOException;

    /** Makes the file visible, after all its parts were sent. */
    void complete(List<FilePart> parts) throws IOException;

    /** Discards the parts if the store permits that. A completed file stays. */
    void abort();
  }

  Upload beginUpload(String name) throws IOException;
}
