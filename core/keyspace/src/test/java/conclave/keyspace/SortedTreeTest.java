package conclave.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Test;

class SortedTreeTest {
  private static final int RANGE = 5_000;

  private static List<Integer> elements(SortedTree<Integer> tree, int from, int to) {
    List<Integer> elements = new ArrayList<>();
    tree.forEach(from, to, elements::add);
    return elements;
  }

  private static List<Integer> elements(SortedTree<Integer> tree) {
    return elements(tree, 0, tree.size());
  }

  @Property(tries = 100)
  void behavesLikeATreeSet(@ForAll long seed) {
    Random random = new Random(seed);
    TreeSet<Integer> model = new TreeSet<>();
    SortedTree<Integer> tree = SortedTree.empty();
    for (int i = 0; i < 60; i++) {
      SortedTree<Integer> before = tree;
      List<Integer> contents = new ArrayList<>(model);
      if (random.nextInt(3) > 0) {
        int next = random.nextInt(RANGE);
        boolean ascends = random.nextBoolean();
        for (int added = random.nextInt(500); added > 0; added--) {
          next = ascends ? next + 1 : random.nextInt(RANGE);
          tree = tree.with(next);
          model.add(next);
        }
      } else if (random.nextBoolean()) {
        double share = Math.pow(random.nextDouble(), random.nextBoolean() ? 4 : 0.1);
        List<Integer> some = model.stream().filter(each -> random.nextDouble() < share).toList();
        List<Integer> removed = new ArrayList<>();
        tree = tree.withoutAll(some, removed::add);
        some.forEach(model::remove);
        assertThat(removed).isEqualTo(some);
      } else {
        int from = random.nextInt(RANGE);
        int to = from + random.nextInt(random.nextBoolean() ? RANGE : 3);
        tree = tree.without(tree.indexOf(from), tree.indexOf(to));
        model.subSet(from, to).clear();
      }
      assertThat(elements(tree)).isEqualTo(new ArrayList<>(model));
      assertThat(elements(before)).as("the old tree").isEqualTo(contents);
      assertPositions(tree, model, random);
    }
    assertThat(elements(SortedTree.of(new ArrayList<>(model)))).isEqualTo(new ArrayList<>(model));
  }

  private static void assertPositions(
      SortedTree<Integer> tree, TreeSet<Integer> model, Random random) {
    int any = random.nextInt(RANGE);
    int index = model.headSet(any).size();
    assertThat(tree.size()).isEqualTo(model.size());
    assertThat(tree.indexOf(any)).isEqualTo(index);
    assertThat(tree.find(any)).isEqualTo(model.contains(any) ? any : null);
    if (index < model.size()) {
      assertThat(tree.get(index)).isEqualTo(model.ceiling(any));
      int to = index + random.nextInt(model.size() - index);
      List<Integer> expected = new ArrayList<>(model).subList(index, to);
      assertThat(elements(tree, index, to)).isEqualTo(expected);
      assertThat(tree.list(index, to)).isEqualTo(expected);
      int middle = expected.size() / 2;
      assertThat(tree.list(index, to).subList(0, middle)).isEqualTo(expected.subList(0, middle));
    }
  }

  @Test
  void treeBecomesLowWhenMostElementsAreRemovedAtOnce() {
    List<Integer> all = IntStream.range(0, 50_000).boxed().toList();

    SortedTree<Integer> tree =
        SortedTree.of(all).withoutAll(all.stream().filter(i -> i % 500 != 0).toList(), i -> {});

    assertThat(elements(tree)).hasSize(100).allMatch(i -> i % 500 == 0);
    assertThat(height(tree)).isEqualTo(2);
  }

  @Test
  void ascendingElementsFillTheirNodes() {
    SortedTree<Integer> tree = SortedTree.empty();
    for (int i = 0; i < 32 * 32; i++) {
      tree = tree.with(i);
    }
    assertThat(height(tree)).isEqualTo(2);
  }

  @Test
  void treeBecomesLowAgainWhenElementsAreRemoved() {
    SortedTree<Integer> tree = SortedTree.of(IntStream.range(0, 50_000).boxed().toList());
    Random random = new Random(1);
    assertThat(height(tree)).isEqualTo(4);
    while (tree.size() > 30) {
      int index = random.nextInt(tree.size());
      tree = tree.without(index, index + 1);
    }
    assertThat(height(tree)).isLessThanOrEqualTo(2);
  }

  private static int height(SortedTree<?> tree) {
    FieldSupport fields = FieldSupport.extraction();
    Object node = fields.fieldValue("root", Object.class, tree);
    int height = 1;
    for (; node.getClass().getSimpleName().equals("Inner"); height++) {
      node = fields.fieldValue("children", Object[].class, node)[0];
    }
    return height;
  }
}
