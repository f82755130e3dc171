package conclave.replica.admission;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose tenants take turns by cost, while each tenant's own elements stay in order. The
 * next element is that of the tenant that has used the least. A tenant that is alone gets
 * everything, and one that was idle has no claim on the past.
 *
 * <p>The cost of an element may be known only after it was processed.
 *
 * <p>Not thread-safe.
 *
 * @param <T> tenants, compared by {@code equals}
 */
public final class FairQueue<T, E> {
  /** Idle tenants that are remembered although they have used no more than the others. */
  private static final int MOST_IDLE = 1000;

  /** Limits for how long a tenant waits that has used much without a turn, in units of cost. */
  private static final long MOST_AHEAD = 4 << 20;

  private static final class Account<E> implements Comparable<Account<E>> {
    private final ArrayDeque<E> elements = new ArrayDeque<>(2);

    /** The cost so far, or the start of the tenant's turn if that was later. */
    private long used;

    /** Tenants that have used the same take turns in this order. */
    private long queued;

    @Override
    public int compareTo(Account<E> other) {
      int byUse = Long.compare(used, other.used);
      return byUse != 0 ? byUse : Long.compare(queued, other.queued);
    }
  }

  private final Map<T, Account<E>> accounts = new HashMap<>();

  /** The accounts with elements. */
  private final TreeSet<Account<E>> order = new TreeSet<>();

  private long leastUsed;
  private long turns;

  /** Adds an element behind all others of this tenant. */
  public void add(T tenant, E element) {
    Account<E> account = accounts.computeIfAbsent(tenant, absent -> new Account<>());
    if (account.elements.isEmpty()) {
      account.used = Math.max(account.used, leastUsed);
      enqueue(account);
    }
    account.elements.addLast(element);
  }

  private void enqueue(Account<E> account) {
    account.queued = turns++;
    order.add(account);
  }

  /** Removes and returns the next element, or null if the queue is empty. */
  public @Nullable E poll() {
    Account<E> next = order.pollFirst();
    if (next == null) {
      return null;
    }
    leastUsed = next.used;
    E element = next.elements.pollFirst();
    if (!next.elements.isEmpty()) {
      enqueue(next);
    }
    return element;
  }

  /** Removes an element before its turn. */
  void remove(T tenant, E element) {
    Account<E> account = accounts.get(tenant);
    if (account != null && account.elements.remove(element) && account.elements.isEmpty()) {
      order.remove(account);
    }
  }

  /** Counts what a tenant has used. */
  public void charge(T tenant, long cost) {
    Account<E> account = accounts.computeIfAbsent(tenant, absent -> new Account<>());
    boolean isQueued = !account.elements.isEmpty();
    if (isQueued) {
      order.remove(account);
    }
    long before = Math.max(account.used, leastUsed);
    if (!isQueued && order.isEmpty()) {
      // Earlier use has delayed no other tenant.
      leastUsed = before;
    }
    account.used =
        Math.max(before, Math.min(before + cost, leastUsed + Math.max(cost, MOST_AHEAD)));
    if (isQueued) {
      enqueue(account);
    } else if (accounts.size() > order.size() + MOST_IDLE) {
      accounts.values().removeIf(idle -> idle.elements.isEmpty() && idle.used <= leastUsed);
    }
  }

  /** Whether the queue has an element of this tenant. */
  public boolean contains(T tenant) {
    Account<E> account = accounts.get(tenant);
    return account != null && !account.elements.isEmpty();
  }

  public boolean isEmpty() {
    return order.isEmpty();
  }
}
