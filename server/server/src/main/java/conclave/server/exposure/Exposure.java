package conclave.server.exposure;

import static conclave.report.PortFinding.Level.EXPOSED;
import static conclave.report.PortFinding.Level.OK;
import static conclave.report.PortFinding.Level.WARNING;

import conclave.report.PortFinding;
import conclave.server.config.FourLetterWordNames;
import conclave.server.config.Protection;
import conclave.server.config.ServerConfig;
import conclave.server.config.UnknownSetting;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Judges a server's ports and settings, for {@code conclave status --security}. */
public final class Exposure {
  private static final Duration MIN_CERTIFICATE_LIFE = Duration.ofDays(30);

  private static final Pattern ABOUT_SECURITY =
      Pattern.compile("(?i)ssl|tls|sasl|auth|super|acl|kerberos|secure|audit|store");

  private final ServerFacts facts;
  private final ServerConfig config;
  private final Protection protection;
  private final Cures cures;
  private final List<PortFinding> findings = new ArrayList<>();

  private Exposure(ServerFacts facts) {
    this.facts = facts;
    config = facts.config();
    protection = config.security().protection();
    cures = new Cures(config);
  }

  /** Returns a finding for each port, and then those about the whole server. */
  public static List<PortFinding> of(ServerFacts facts) {
    Exposure exposure = new Exposure(facts);
    exposure.findings.addAll(new PortExposure(facts).all());
    exposure.findings.addAll(new CertificateExposure(facts).all());
    // A member that is started as etcd usually has no port for znodes.
    if (facts.bound().client() >= 0 || facts.bound().secureClient() >= 0) {
      exposure.checkLogins();
    }
    exposure.checkListings();
    exposure.checkCertificates();
    exposure.nameTlsProvider();
    exposure.checkSpelling();
    return List.copyOf(exposure.findings);
  }

  /**
   * Returns a sentence if clients of ZooKeeper must log in, but those of etcd needn't; else none.
   */
  public static List<String> inconsistencies(ServerFacts facts) {
    PortExposure ports = new PortExposure(facts);
    boolean wantsLogins =
        !facts.config().security().enforcedAuthSchemes().isEmpty() || !ports.admitsAnonymous();
    return wantsLogins && ports.isEtcdOpen()
        ? List.of(
            "clients of ZooKeeper must log in, but etcd's port %s is open to all; \"conclave status --security\" has the cure"
                .formatted(facts.bound().etcd()))
        : List.of();
  }

  private void add(PortFinding.Level level, String text, String cure) {
    findings.add(PortFinding.general(level, text, cure));
  }

  private void checkLogins() {
    if (config.security().enforcedAuthSchemes().contains("digest")) {
      add(
          WARNING,
          "enforce.auth.schemes has digest, for which any made-up password passes",
          cures.provenLogins());
    }
    if (config.features().skipAcl()) {
      add(
          EXPOSED,
          "skipACL turns all access checks off",
          PortFinding.cureWithSuperUser("remove skipACL"));
    }
    if (!protection.root()) {
      add(
          WARNING,
          "only ACLs keep clients from changing the root and the quotas",
          PortFinding.cureWithSuperUser("set protect.root=true"));
    }
    if (!protection.subtrees()) {
      add(
          WARNING,
          "every client reaches znodes with open ACLs, also below closed ones",
          PortFinding.cureWithSuperUser("set protect.subtrees=true"));
    }
  }

  private void checkListings() {
    List<String> words =
        FourLetterWordNames.WITH_PATHS.stream().filter(config.enabledWords()::contains).toList();
    if (!words.isEmpty()) {
      add(
          WARNING,
          "the words " + String.join(", ", words) + " show paths, whatever the ACLs are",
          cures.wordsWithoutPaths());
    }
  }

  private void checkCertificates() {
    if (config.security().x509AllowEmptyName()) {
      add(
          EXPOSED,
          "all certificates with an empty name share an identity, and so their znodes",
          "follow steps 2 to 4 of docs/operate/tls.md#certificates-with-an-empty-name");
    }
    Instant due = facts.dueCertificateExpiry().orElse(Instant.MAX);
    if (due.isAfter(facts.now().plus(MIN_CERTIFICATE_LIFE))) {
      facts
          .certificateExpiry()
          .ifPresent(expiry -> add(OK, "its certificates are valid until " + day(expiry), ""));
    } else {
      add(
          WARNING,
          (due.isAfter(facts.now()) ? "a certificate expires on " : "a certificate has expired on ")
              + due,
          Cures.of(
              "docs/operate/certificates.md#renew", "renew it, as with \"conclave cert renew\""));
    }
  }

  /** Shows whether a set-up for FIPS has taken effect. */
  private void nameTlsProvider() {
    Provider[] providers = Security.getProviders("SSLContext.TLS");
    if (providers != null && !providers[0].getName().equals("SunJSSE")) {
      add(OK, "its provider of TLS is " + providers[0].getName(), "");
    }
  }

  private static String day(Instant time) {
    return time.toString().substring(0, time.toString().indexOf('T'));
  }

  /** Repeats a name only if it resembles a setting. Another one may contain a password. */
  private void checkSpelling() {
    for (UnknownSetting unknown : config.unknown()) {
      String meant = Objects.requireNonNullElse(unknown.meant(), "");
      if (ABOUT_SECURITY.matcher(unknown.name() + " " + meant).find()) {
        String subject =
            unknown.place() == null
                ? "the variable " + unknown.name()
                : unknown.place() + ": " + (meant.isEmpty() ? "a key" : unknown.name());
        add(
            WARNING,
            subject + " is no setting, and has no effect",
            Cures.of(
                "docs/reference/configuration.md",
                meant.isEmpty() ? "correct or remove it" : "write " + meant));
      }
    }
  }
}
