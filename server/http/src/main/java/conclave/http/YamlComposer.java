package conclave.http;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.comments.CommentLine;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Iterates over the documents of a YAML text. SnakeYAML Engine limits neither their depth nor their
 * values.
 */
public final class YamlComposer extends Composer {
  private static final int MAX_LEVELS = 50;

  private static final int MAX_VALUES = 200_000;

  private int levels;
  private int values;

  public YamlComposer(LoadSettings settings, String text) {
    super(settings, new ParserImpl(settings, new StreamReader(settings, text)));
  }

  @Override
  protected SequenceNode composeSequenceNode(Optional<Anchor> anchor) {
    return nested(() -> super.composeSequenceNode(anchor));
  }

  @Override
  protected Node composeMappingNode(Optional<Anchor> anchor) {
    return nested(() -> super.composeMappingNode(anchor));
  }

  @Override
  protected Node composeScalarNode(Optional<Anchor> anchor, List<CommentLine> comments) {
    count();
    return super.composeScalarNode(anchor, comments);
  }

  private void count() {
    if (++values > MAX_VALUES) {
      throw new YamlEngineException("it has more than " + MAX_VALUES + " values");
    }
  }

  private <T extends Node> T nested(Supplier<T> compose) {
    count();
    if (++levels > MAX_LEVELS) {
      throw new YamlEngineException("it has more than " + MAX_LEVELS + " levels");
    }
    T node = compose.get();
    if (node.isRecursive()) {
      throw new YamlEngineException("an alias is inside of its own anchor");
    }
    levels--;
    return node;
  }
}
