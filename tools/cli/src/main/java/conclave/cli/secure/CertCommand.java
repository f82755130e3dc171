package conclave.cli.secure;

import picocli.CommandLine.Command;

/** {@code conclave cert}. */
@Command(
    name = "cert",
    header = "Issue, renew and list certificates, and withdraw access",
    description = "Run it in the directory of \"conclave init\".",
    subcommands = {
      CertClientCommand.class,
      CertMemberCommand.class,
      CertRenewCommand.class,
      CertRewriteCommand.class,
      CertRevokeCommand.class,
      CertAuthorityCommand.class,
      CertListCommand.class
    },
    footer = {
      "  conclave cert client kafka --path /kafka",
      "  conclave cert member zk4.example.com",
      "  conclave cert renew --within 30d"
    })
public final class CertCommand {}
