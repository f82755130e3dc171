package conclave.server.http;

import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.Paths;
import conclave.report.Api;
import conclave.server.activity.Names;
import conclave.server.capacity.Disclosure;
import conclave.server.loop.SharedTree;
import conclave.state.AclRules;
import conclave.state.AuthSchemes;
import conclave.state.StateMachine;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the client of an HTTP request may learn about the data.
 *
 * @param apis those whose lists it may see
 * @param ids by which ACLs hide names from it; null if they hide none
 */
record Viewer(Set<Api> apis, @Nullable List<Id> ids, SharedTree tree, AuthSchemes schemes) {
  boolean sees(Api api) {
    return apis.contains(api);
  }

  Viewer without(Api api) {
    return new Viewer(
        apis.stream().filter(other -> other != api).collect(Collectors.toSet()),
        ids,
        tree,
        schemes);
  }

  /** Whether it may see the names of a znode's children. A deleted znode may have hidden them. */
  boolean mayList(String path) {
    List<Id> reader = ids;
    return reader == null
        || tree.look(state -> {
          List<Acl> acl = state.acl(path);
          return acl == null
              ? !state.hasHadClosedAcls()
              : AclRules.permits(acl, Acl.READ, reader, schemes);
        });
  }

  /** Returns a path or key up to the first name that is hidden. */
  String shown(Api api, String path) {
    if (api == Api.KEYS || ids == null) {
      return path;
    }
    for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
      if (!path.equals(Paths.ROOT)
          && !mayList(slash == 0 ? Paths.ROOT : path.substring(0, slash))) {
        return path.substring(0, slash + 1) + Names.MORE;
      }
    }
    return path;
  }

  /** Like {@link #shown}, but also hides the names of an API that it doesn't see. */
  Disclosure disclosure() {
    return place ->
        !sees(place.api())
            ? Names.MORE
            : place.api() == Api.KEYS ? place.path() : shownPaths().apply(place.path());
  }

  /** Returns {@link #shown} for many paths of znodes. Without closed ACLs, it reads no tree. */
  UnaryOperator<String> shownPaths() {
    return tree.look(StateMachine::hasHadClosedAcls)
        ? path -> shown(Api.ZNODES, path)
        : path -> path;
  }

  /** Returns a message up to the first hidden name of a path in it. */
  String shownText(String message) {
    int path = message.indexOf(" /") + 1;
    return path == 0
        ? message
        : message.substring(0, path) + shown(Api.ZNODES, message.substring(path));
  }
}
