package conclave.releases;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A secure member with {@code conclave.also-withdrawn}. That file and the ensemble's list each have
 * a withdrawal that the other lacks, and both must count.
 */
record AddedWithdrawals() implements Artifact {
  private static final String VALID = " --valid 600s";
  private static final List<String> CLIENTS = List.of("in-ensemble", "in-file");

  @Override
  public String fileName() {
    return "also-withdrawn.zip";
  }

  @Override
  public void record(Path work) throws Exception {
    try (Installation site = new Installation(work)) {
      InitFolders.init(site, VALID);
      for (String client : CLIENTS) {
        WithdrawalFiles.cert(site, "client %s --path /%s".formatted(client, client) + VALID);
        Archives.copy(site.file("site/" + client), site.file(client));
      }
      WithdrawalFiles.cert(site, "revoke in-ensemble --replace");
      List<String> inEnsemble = site.read("site/authority/withdrawn.txt").lines().toList();
      WithdrawalFiles.cert(site, "revoke in-file --replace --offline");
      Files.write(
          site.file("site/127.0.0.1/data/conclave.also-withdrawn"),
          site.read("site/authority/withdrawn.txt")
              .lines()
              .filter(line -> !inEnsemble.contains(line))
              .toList());
      site.save();
    }
  }

  @Override
  public void check(Path work) throws Exception {
    try (Installation site = Installation.open(work)) {
      RecordedCertificates.makeCurrent(site.file(""), site.file("site/authority"));
      InitFolders.start(site);
      for (String client : CLIENTS) {
        WithdrawalFiles.connect(site, "site/" + client).withSession().close();
        WithdrawalFiles.assertRefused(site, client);
      }
    }
  }
}
