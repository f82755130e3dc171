package conclave.licenses;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;

/**
 * A bill of materials in CycloneDX 1.6. It has neither a time nor a serial number, so that it is
 * reproducible. {@code deploy/image/rootfs.sh} inserts lines after the one that opens the list.
 */
final class CycloneDx {
  private final JsonGenerator json;

  private CycloneDx(JsonGenerator json) {
    this.json = json;
  }

  static String of(String name, String version, List<Component> components) throws IOException {
    StringWriter text = new StringWriter();
    DefaultIndenter lines = new DefaultIndenter("  ", "\n");
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.setPrettyPrinter(
          new DefaultPrettyPrinter().withObjectIndenter(lines).withArrayIndenter(lines));
      new CycloneDx(json).writeBom(name, version, components);
    }
    return text + "\n";
  }

  private void writeBom(String name, String version, List<Component> components)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("bomFormat", "CycloneDX");
    json.writeStringField("specVersion", "1.6");
    json.writeNumberField("version", 1);
    json.writeObjectFieldStart("metadata");
    json.writeObjectFieldStart("component");
    json.writeStringField("type", name.equals("conclave") ? "application" : "library");
    json.writeStringField("name", name);
    json.writeStringField("version", version);
    json.writeEndObject();
    json.writeEndObject();
    json.writeArrayFieldStart("components");
    for (Component component : components) {
      writeComponent(component);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private void writeComponent(Component component) throws IOException {
    Jar jar = component.jar();
    json.writeStartObject();
    json.writeStringField("type", "library");
    json.writeStringField("group", jar.group());
    json.writeStringField("name", jar.artifact());
    json.writeStringField("version", jar.version());
    json.writeStringField("purl", jar.purl());
    writeListOfOne("hashes", "alg", "SHA-256", "content", jar.sha256());
    writeTerms(component.work());
    if (!component.contained().isEmpty()) {
      json.writeArrayFieldStart("components");
      for (Work work : component.contained()) {
        writeContained(work, jar.withShadedVersion(work.purl()));
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  private void writeContained(Work work, String purl) throws IOException {
    json.writeStartObject();
    json.writeStringField("type", "library");
    json.writeStringField("name", work.name());
    if (purl.contains("@")) {
      json.writeStringField("version", purl.substring(purl.indexOf('@') + 1));
    }
    if (!purl.isEmpty()) {
      json.writeStringField("purl", purl);
    }
    writeTerms(work);
    json.writeEndObject();
  }

  private void writeTerms(Work work) throws IOException {
    writeListOfOne("licenses", "expression", work.license());
    json.writeStringField("copyright", String.join("; ", work.copyrights()));
    if (!work.source().isEmpty()) {
      writeListOfOne("externalReferences", "type", "website", "url", work.source());
    }
  }

  private void writeListOfOne(String field, String... namesAndValues) throws IOException {
    json.writeArrayFieldStart(field);
    json.writeStartObject();
    for (int index = 0; index < namesAndValues.length; index += 2) {
      json.writeStringField(namesAndValues[index], namesAndValues[index + 1]);
    }
    json.writeEndObject();
    json.writeEndArray();
  }
}
