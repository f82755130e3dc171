package conclave.admin.activity;

import conclave.admin.member.Item;

/**
 * The requests or events of one connection, of one operation, for one path.
 *
 * @param kind {@code read}, {@code write} or {@code event}
 * @param isRough whether it rests on so few samples that it counts only towards its prefixes
 */
record Flow(
    Api api,
    String kind,
    String operation,
    String path,
    double perSecond,
    double bytesPerSecond,
    boolean isRough,
    Client client) {

  static Flow of(Item item) {
    return new Flow(
        Api.in(item),
        item.text("kind"),
        item.text("operation"),
        item.text("path"),
        item.decimal("per_second"),
        item.decimal("bytes_per_second"),
        item.isTrue("rough"),
        Client.of(item.object("client")));
  }

  /** A request takes about as long as a kilobyte of a reply. */
  double cost() {
    return 1024 * perSecond + bytesPerSecond;
  }
}
