package conclave.releases;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Describes the JSON schemas of a document, which may refer to each other. */
record JsonSchemas(Map<?, ?> document) {
  /** Returns the object, or the target of its {@code $ref}. An absent object is empty. */
  Map<?, ?> resolve(Object node) {
    if (!(node instanceof Map<?, ?> object)) {
      return Map.of();
    }
    if (!(object.get("$ref") instanceof String reference)) {
      return object;
    }
    Map<?, ?> target = document;
    for (String name : reference.substring("#/".length()).split("/")) {
      target = resolve(target.get(name));
    }
    return target;
  }

  /** Returns the elements of an array, a single value, or nothing for null. */
  static List<?> each(Object node) {
    return node instanceof List<?> list ? list : Stream.ofNullable(node).toList();
  }

  /** Reports the types and choices of a value and of all its fields. */
  void describe(String name, Object node, Consumer<String> statements) {
    Map<?, ?> schema = resolve(node);
    each(schema.get("type")).forEach(type -> statements.accept(name + ": " + type));
    each(schema.get("enum")).forEach(value -> statements.accept(name + " may be " + value));
    each(schema.get("pattern")).forEach(value -> statements.accept(name + " matches " + value));
    resolve(schema.get("properties"))
        .forEach((field, inner) -> describe(name + "." + field, inner, statements));
    each(schema.get("items")).forEach(inner -> describe(name + "[]", inner, statements));
    each(schema.get("additionalProperties"))
        .forEach(inner -> describe(name + ".*", inner, statements));
    for (String combination : List.of("allOf", "anyOf", "oneOf")) {
      each(schema.get(combination)).forEach(inner -> describe(name, inner, statements));
    }
  }

  /** Returns the required fields, also the nested ones. */
  List<String> required(String name, Object node) {
    Map<?, ?> schema = resolve(node);
    List<String> fields = new ArrayList<>();
    each(schema.get("required")).forEach(field -> fields.add(name + "." + field));
    resolve(schema.get("properties"))
        .forEach((field, inner) -> fields.addAll(required(name + "." + field, inner)));
    each(schema.get("items")).forEach(inner -> fields.addAll(required(name + "[]", inner)));
    return fields;
  }
}
