package conclave.keyspace;

import java.util.List;

class KeyspaceContractTest extends KeyspaceContract {
  private Keyspace keyspace = Keyspace.EMPTY;

  @Override
  protected Reply run(Request request) {
    Evaluation evaluation = keyspace.evaluate(request, Limits.DEFAULT, 0);
    keyspace = evaluation.next();
    return evaluation.reply();
  }

  @Override
  protected List<Event> events(long from, long to) {
    return keyspace.events(new KeyRange(new byte[1], new byte[1]), from, 1_000).events();
  }
}
