package conclave.server.capacity;

import conclave.protocol.status.Problem;
import conclave.protocol.status.Problem.Code;
import conclave.report.Api;
import conclave.server.activity.Names;
import conclave.server.capacity.LimitKey.Owner;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Words a {@link LimitReport} for {@code status}, with the names that one reader may see. */
public final class LimitProblems {
  private static final int MAX_LISTED = 10;

  private final LimitReport report;
  private final Disclosure reader;
  private final List<Problem> problems = new ArrayList<>();
  private boolean hidesNames;

  private LimitProblems(LimitReport report, Disclosure reader) {
    this.report = report;
    this.reader = reader;
  }

  public static List<Problem> of(LimitReport report, Disclosure reader) {
    return new LimitProblems(report, reader).all();
  }

  private List<Problem> all() {
    Predicate<LimitUse> ofMemory = use -> use.key().name().isEmpty();
    Predicate<LimitUse> ofTree = ofMemory.or(use -> use.key().owner() == Owner.BRANCH);
    Predicate<LimitUse> ofMember = use -> use.key().isOfMember();
    Predicate<LimitUse> ofSize = ofTree.or(ofMember).negate();
    add(Code.TREE_REFUSES, ofTree.and(LimitUse::isRefusing), this::refusedByTree);
    add(Code.WRITES_REFUSED, ofSize.and(LimitUse::isRefusing), this::refused);
    add(Code.CLIENTS_REFUSED, ofMember.and(LimitUse::isRefusing), this::refused);
    add(Code.FILLING, use -> use.filling() != null, this::filling);
    add(
        Code.MEMORY_NEAR_LIMIT,
        ofMemory.and(LimitUse::isNear),
        use -> "uses %s %% of %s".formatted(use.percent(), use.key().limit()));
    add(Code.SIZE_NEAR_LIMIT, ofSize.and(LimitUse::isNear), this::near);
    add(Code.CLIENTS_NEAR_LIMIT, ofMember.and(LimitUse::isNear), this::near);
    if (!report.ignoredQuotas().isEmpty()) {
      problems.add(new Problem(Code.IGNORED_QUOTAS, ignored(report.ignoredQuotas())));
    }
    if (hidesNames) {
      String text =
          "some names are hidden; `conclave status` gets them from the AdminServer, with an administrator's login";
      problems.add(new Problem(Code.HIDDEN_NAMES, text));
    }
    return List.copyOf(problems);
  }

  private void add(Code code, Predicate<LimitUse> applies, Function<LimitUse, String> text) {
    List<LimitUse> found = report.uses().stream().filter(applies).toList();
    found.stream()
        .limit(MAX_LISTED)
        .map(text)
        .distinct()
        .forEach(each -> problems.add(new Problem(code, each)));
    if (found.size() > MAX_LISTED) {
      problems.add(
          new Problem(
              code,
              "and %s more of this kind; see the metrics".formatted(found.size() - MAX_LISTED)));
    }
  }

  private String refusedByTree(LimitUse use) {
    return use.key().owner() == Owner.KEYS
        ? "the space for keys is full (etcdQuotaBackendBytes, or what the znodes leave), and refuses puts"
        : "the tree is full (maxTreeBytes), and refuses writes in "
            + path(reader.nameOf(use.key()));
  }

  private String refused(LimitUse use) {
    return use.key().isOfMember()
        ? subject(use.key()) + ": new sessions, watches or ephemerals are refused by its limits"
        : "%s: writes are refused by its limit %s=%s"
            .formatted(subject(use.key()), use.key().limit(), use.most());
  }

  private String near(LimitUse use) {
    return "%s uses %s %% of its limit %s=%s"
        .formatted(subject(use.key()), use.percent(), use.key().limit(), use.most());
  }

  private String filling(LimitUse use) {
    LimitUse.Filling filling = Objects.requireNonNull(use.filling());
    long minutes = Math.round(filling.secondsLeft() / 60.0);
    String time =
        minutes <= 1
            ? "a minute"
            : minutes < 90 ? minutes + " minutes" : Math.round(minutes / 60.0) + " hours";
    String text =
        "%s is full in about %s (%s)".formatted(subject(use.key()), time, use.key().limit());
    Place place = filling.growing();
    return place == null ? text : "%s; %s grows".formatted(text, shown(place));
  }

  private String shown(Place place) {
    return place.api() == Api.KEYS
        ? named("the prefix ", reader.shown(place), "a hidden prefix")
        : path(reader.shown(place));
  }

  private String path(String shown) {
    return named("", shown, "a hidden path");
  }

  private String ignored(List<LimitKey> quotas) {
    return "hard quotas aren't enforced on %s%s; set them again with the shell's `setquota`, or set enforceQuota=true"
        .formatted(
            quotas.stream()
                .limit(MAX_LISTED)
                .map(key -> path(reader.nameOf(key)))
                .distinct()
                .collect(Collectors.joining(", ")),
            quotas.size() > MAX_LISTED ? " and " + (quotas.size() - MAX_LISTED) + " more" : "");
  }

  private String subject(LimitKey key) {
    return switch (key.owner()) {
      case TREE, BRANCH -> "the tree";
      case KEYS -> "the space for keys";
      case TENANT -> named("tenant ", reader.nameOf(key), "a tenant");
      case QUOTA -> named("the quota on ", reader.nameOf(key), "a quota");
      case CLIENT_QUOTA -> named("the client quota of ", reader.nameOf(key), "a client quota");
    };
  }

  /** Returns a name for a line of text, and notes whether a part of it is hidden. */
  private String named(String noun, String name, String unnamed) {
    hidesNames |= name.endsWith(Names.MORE);
    return name.equals(Names.MORE) ? unnamed : noun + Names.printable(Names.ofTenant(name));
  }
}
