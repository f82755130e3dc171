package conclave.admin.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.keys.KeyException.Kind;
import conclave.keyspace.KeyValue;
import conclave.recipes.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** A message of etcd's API in JSON, which omits fields that are zero or empty. */
record Answer(Map<?, ?> fields) {
  private static final int CHUNK_BYTES = 8 << 10;

  /** An answer is in a growing buffer, in a string, and in the parsed values. */
  private static final int COPIES = 4;

  /** The objects of a parsed value, which a comma or a brace announces. */
  private static final int VALUE_BYTES = 120;

  /** Reads a whole body. */
  static Answer read(InputStream in, AnswerMemory memory, int mostBytes) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
      if (body.size() + length > mostBytes) {
        throw new KeyException(
            Kind.ANSWER_TOO_LARGE, "The answer has more than " + mostBytes + " bytes.");
      }
      long values =
          IntStream.range(0, length).filter(i -> chunk[i] == ',' || chunk[i] == '{').count();
      memory.reserve((long) COPIES * length + VALUE_BYTES * values);
      body.write(chunk, 0, length);
    }
    return parse(body.toString(UTF_8));
  }

  static Answer parse(String json) throws IOException {
    try {
      return new Answer(Json.parseObject(json));
    } catch (IllegalArgumentException e) {
      throw new IOException("the answer is not that of etcd's API", e);
    }
  }

  boolean has(String name) {
    return fields.get(name) != null;
  }

  boolean isTrue(String name) {
    return Boolean.TRUE.equals(fields.get(name));
  }

  String text(String name) {
    return Objects.toString(fields.get(name), "");
  }

  byte[] bytes(String name) {
    return Base64.getDecoder().decode(text(name));
  }

  /** Cluster ids are unsigned, and lease ids signed. */
  long number(String name) {
    return has(name) ? new BigInteger(text(name)).longValue() : 0;
  }

  Answer object(String name) {
    return new Answer(fields.get(name) instanceof Map<?, ?> map ? map : Map.of());
  }

  List<Answer> objects(String name) {
    return list(name).stream().map(item -> new Answer((Map<?, ?>) item)).toList();
  }

  List<String> texts(String name) {
    return list(name).stream().map(String::valueOf).toList();
  }

  List<byte[]> byteStrings(String name) {
    return list(name).stream().map(item -> Base64.getDecoder().decode(item.toString())).toList();
  }

  private List<?> list(String name) {
    return fields.get(name) instanceof List<?> list ? list : List.of();
  }

  long revision() {
    return object("header").number("revision");
  }

  /** Returns the keys in the answer to a range. */
  List<KeyValue> keyValues() {
    return objects("kvs").stream().map(Answer::toKeyValue).toList();
  }

  KeyValue toKeyValue() {
    return new KeyValue(
        bytes("key"),
        bytes("value"),
        number("create_revision"),
        number("mod_revision"),
        number("version"),
        number("lease"));
  }
}
