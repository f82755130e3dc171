package conclave.admin.activity;

import conclave.admin.member.Item;

/**
 * What a row of a member's table is about.
 *
 * @param kind {@code read}, {@code write}, {@code event} or {@code history}; for a level, {@code
 *     held} or {@code stored}
 * @param path a prefix ends in an ellipsis; empty for none
 * @param result empty for success
 * @param isFailure false also for an ordinary answer such as NONODE
 */
record Columns(
    Api api,
    String kind,
    String operation,
    String path,
    String result,
    boolean isFailure,
    Client client) {
  static Columns of(Item item) {
    return new Columns(
        Api.in(item),
        item.text("kind"),
        item.text("operation"),
        item.text("path"),
        item.text("result"),
        item.isTrue("failure"),
        Client.of(item.object("client")));
  }

  boolean isLevel() {
    return kind.equals("held") || kind.equals("stored");
  }

  /** Whether all members have the same row, so that only one of them counts. */
  boolean isReplicated() {
    return kind.equals("history") || kind.equals("stored");
  }

  boolean isRequest() {
    return kind.equals("read") || kind.equals("write");
  }
}
