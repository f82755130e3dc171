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

/** Checks that the pages show every recipe, with code from the folder {@code examples}. */
class RecipesPageTest {
  static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern COMMAND = Pattern.compile("`examples/run (\\w+)`");
  private static final Path INDEX = Path.of("../../docs/develop/recipes.md");
  private static final Path PAGES = Path.of("../../docs/develop/recipes");
  private static final Path EXAMPLES = Path.of("../../examples/src/main/java/example");

  /** A block of code, and the last example that its page names before it. */
  private record Quote(String example, String code) {}

  /** A whole method or class has no undefined variables. */
  @Test
  void pagesQuoteWholeMethodsAndClassesOfTheExamples() throws IOException {
    for (Quote quote : quotes()) {
      String source = Files.readString(EXAMPLES.resolve(quote.example() + ".java"));

      assertThat(quote.code()).matches("(?s)(public static|static|record) .*\n}\n");
      assertThat(Stream.of(2, 4).map(depth -> quote.code().indent(depth).replaceAll(" +\n", "\n")))
          .as("a quote of %s", quote.example())
          .anyMatch(source::contains);
    }
  }

  @Test
  void indexListsEveryRecipe() throws Exception {
    String index = Files.readString(INDEX);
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
                .anyMatch(
                    method ->
                        Modifier.isStatic(method.getModifiers())
                            && Modifier.isPublic(method.getModifiers())
                            && List.of(method.getParameterTypes()).contains(ConclaveClient.class)));
  }

  private static boolean takesAClient(Constructor<?> constructor) {
    return List.of(constructor.getParameterTypes()).contains(ConclaveClient.class);
  }

  private static List<Quote> quotes() throws IOException {
    List<Quote> quotes = new ArrayList<>();
    try (Stream<Path> pages = Files.list(PAGES)) {
      for (Path page : pages.toList()) {
        String text = Files.readString(page);
        for (MatchResult block : JAVA.matcher(text).results().toList()) {
          List<MatchResult> named =
              COMMAND.matcher(text).region(0, block.start()).results().toList();
          assertThat(named).as("the examples that %s names", page).isNotEmpty();
          quotes.add(new Quote(named.get(named.size() - 1).group(1), block.group(1)));
        }
      }
    }
    return quotes;
  }
}
