package conclave.console.coordination;

import conclave.protocol.Paths;
import conclave.recipes.Contender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A session that holds a lock or leads an election, judged by the paths of ephemerals alone. */
public record Holding(long session, String path, boolean isElection) {

  /** Returns the holdings by their parents' paths, given all sessions' ephemerals. */
  public static List<Holding> among(Map<Long, List<String>> ephemerals) {
    Map<String, Map<String, Long>> ownersByParent = new TreeMap<>();
    ephemerals.forEach((session, paths) ->
        paths.forEach(path ->
            ownersByParent
                .computeIfAbsent(Paths.parent(path), parent -> new HashMap<>())
                .put(Paths.name(path), session)));
    List<Holding> all = new ArrayList<>();
    ownersByParent.forEach((parent, owners) -> {
      Map<String, Contender> holders = new HashMap<>();
      Contender.holders(Contender.inOrder(owners.keySet()))
          .forEach(holder -> holders.put(holder.znode(), holder));
      owners.forEach((name, session) -> {
        Contender holder = holders.get(name);
        String path = Paths.child(parent, name);
        if (holder != null) {
          all.add(new Holding(session, parent, Layout.of(holder.kind()) == Layout.ELECTION));
        } else if (Role.mayBeMaster(path)) {
          all.add(new Holding(session, path, true));
        }
      });
    });
    return all;
  }
}
