package conclave.protocol;

/** An identity of a client in one authentication scheme, as whoAmI returns it. */
public record ClientInfo(String scheme, String user) {
  void write(JuteWriter out) {
    out.writeString(scheme);
    out.writeString(user);
  }

  static ClientInfo read(JuteReader in) {
    return new ClientInfo(in.readString(), in.readString());
  }
}
