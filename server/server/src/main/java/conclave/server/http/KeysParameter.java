package conclave.server.http;

import java.util.Map;

/** The parameter {@code keys} of the commands {@code snapshot} and {@code restore}. */
enum KeysParameter {
  WITH_KEYS,
  WITHOUT_KEYS,
  INVALID;

  static final String USAGE = "The parameter keys must be true or false";

  static KeysParameter of(Map<String, String> parameters) {
    String value = parameters.getOrDefault("keys", "true");
    if (value.equalsIgnoreCase("true")) {
      return WITH_KEYS;
    }
    return value.equalsIgnoreCase("false") ? WITHOUT_KEYS : INVALID;
  }
}
