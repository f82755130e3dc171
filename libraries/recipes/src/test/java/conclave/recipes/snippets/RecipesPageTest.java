package conclave.recipes.snippets;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.recipes.Group;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the manual shows every recipe, with code from the folder {@code examples}. */
class RecipesPageTest {
  static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern LINK =
      Pattern.compile("\\[`examples/run\\s+(\\w+)`]\\([^)]*/example/\\1\\.java\\)");
  private static final Path PAGE = Path.of("../../docs/develop/recipes.md");
  private static final Path EXAMPLES = Path.of("../../examples/src/main/java/example");

  /** A block of code, and the last example that the page links before it. */
  private record Quote(String example, String code) {}

  /** A quote may leave out lines, but changes none. */
  @Test
  void quotesConsistOfLinesOfTheirExamples() throws IOException {
    for (Quote quote : quotes()) {
      List<String> source = stripped(Files.readString(EXAMPLES.resolve(quote.example() + ".java")));

      for (String part : quote.code().split(" *// …\n")) {
        assertThat(source).as(quote.example()).containsSubsequence(stripped(part));
      }
    }
  }

  @Test
  void quotesCloseTheirBlocks() throws IOException {
    assertThat(quotes())
        .allSatisfy(quote ->
            assertThat(quote.code().replace("{", "")).hasSameSizeAs(quote.code().replace("}", "")));
  }

  private static List<String> stripped(String code) {
    return code.lines().map(String::strip).toList();
  }

  @Test
  void indexListsEveryRecipe() throws Exception {
    String index = Files.readString(PAGE).split("\n## ")[0];
    assertThat(recipes())
        .allSatisfy(type -> assertThat(index).contains("`" + type.getSimpleName() + "`"));
  }

  /** Recipes are the classes that are created with a client. */
  @Test
  void everyRecipeHasAQuote() throws Exception {
    String all = quotes().stream().map(Quote::code).collect(Collectors.joining());
    List<String> missing = new ArrayList<>();
    for (Class<?> recipe : recipes()) {
      if (!all.contains("new " + recipe.getSimpleName() + "(")
          && !all.contains("new " + recipe.getSimpleName() + "<")
          && !all.contains(recipe.getSimpleName() + ".")) {
        missing.add(recipe.getSimpleName());
      }
    }
    assertThat(missing).as("recipes without a quote").isEmpty();
  }

  private static List<Class<?>> recipes() throws IOException, URISyntaxException {
    Path classes =
        Path.of(Group.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolve("conclave/recipes");
    List<Class<?>> recipes = new ArrayList<>();
    try (Stream<Path> files = Files.list(classes)) {
      for (String name : files.map(file -> file.getFileName().toString()).sorted().toList()) {
        if (!name.endsWith(".class") || name.contains("$") || name.equals("package-info.class")) {
          continue;
        }
        Class<?> type = load(name.substring(0, name.length() - ".class".length()));
        if (isMadeFromAClient(type)) {
          recipes.add(type);
        }
      }
    }
    assertThat(recipes).contains(Group.class);
    return recipes;
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName("conclave.recipes." + name);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean isMadeFromAClient(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && (Stream.of(type.getConstructors()).anyMatch(RecipesPageTest::takesAClient)
            || Stream.of(type.getDeclaredMethods())
                .anyMatch(method ->
                    Modifier.isStatic(method.getModifiers())
                        && Modifier.isPublic(method.getModifiers())
                        && List.of(method.getParameterTypes()).contains(ConclaveClient.class)));
  }

  private static boolean takesAClient(Constructor<?> constructor) {
    return List.of(constructor.getParameterTypes()).contains(ConclaveClient.class);
  }

  private static List<Quote> quotes() throws IOException {
    List<Quote> quotes = new ArrayList<>();
    String text = Files.readString(PAGE);
    for (MatchResult block : JAVA.matcher(text).results().toList()) {
      List<MatchResult> linked = LINK.matcher(text).region(0, block.start()).results().toList();
      assertThat(linked).as("the examples that the page links").isNotEmpty();
      quotes.add(new Quote(linked.get(linked.size() - 1).group(1), block.group(1)));
    }
    return quotes;
  }
}
