package conclave.replica;

import java.util.ArrayList;
import java.util.List;

/** A client that records its deliveries. */
public final class RecordingClient implements Client {
  public final List<Delivery> deliveries = new ArrayList<>();
  private final long sessionId;

  public RecordingClient(long sessionId) {
    this.sessionId = sessionId;
  }

  @Override
  public void deliver(Delivery delivery) {
    deliveries.add(delivery);
  }

  @Override
  public Object tenantKey() {
    return this;
  }

  @Override
  public long sessionId() {
    return sessionId;
  }

  /** The numbers of the answered requests, in order. */
  public List<Integer> answered() {
    List<Integer> numbers = new ArrayList<>();
    for (Delivery delivery : deliveries) {
      if (delivery instanceof Submission submission) {
        numbers.add(submission.caller().cxid());
      }
    }
    return numbers;
  }

  public boolean isClosed() {
    return deliveries.stream().anyMatch(Delivery.Close.class::isInstance);
  }
}
