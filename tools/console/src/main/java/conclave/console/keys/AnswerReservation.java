package conclave.console.keys;

import conclave.admin.keys.AnswerMemory;
import conclave.admin.keys.KeyException;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Problem;

/** Charges the last answer of etcd's API to the memory of a request. */
final class AnswerReservation implements AnswerMemory {
  /** Few, because the size of the values is unknown before they arrive. */
  static final int VALUES_PER_PAGE = 15;

  private final CallMemory request;
  private CallMemory answer;

  AnswerReservation(CallMemory request) {
    this.request = request;
    this.answer = request.part();
  }

  @Override
  public int mostValuesPerPage() {
    return VALUES_PER_PAGE;
  }

  @Override
  public void reserve(long bytes) {
    try {
      answer.reserve(bytes);
    } catch (Problem problem) {
      if (problem.kind() != Kind.TOO_LARGE) {
        throw problem;
      }
      throw new KeyException(
          KeyException.Kind.ANSWER_TOO_LARGE, String.valueOf(problem.getMessage()), problem);
    }
  }

  @Override
  public void release() {
    answer.close();
    answer = request.part();
  }
}
