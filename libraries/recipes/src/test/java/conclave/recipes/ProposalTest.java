package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.FrameRelay;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A proposal is read in several requests, while other clients may finish and delete it. */
class ProposalTest extends RecipeTest {
  private static final byte[] ORDER = {1, 2, 3};

  private Proposal carriedOut(String root) throws Exception {
    Proposal proposal = new Proposal(direct.async(), root);
    soon(proposal.begin(ORDER, Set.of("bank")));
    soon(proposal.vote("bank", true));
    soon(proposal.decide());
    soon(proposal.markDone("bank"));
    return proposal;
  }

  @Test
  void deletionBetweenAnyTwoReadsShowsNoPartOfTheProposal() throws Exception {
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient reader = Cuts.client(relay.connectString(), SESSION_MS)) {
      for (int nth = 1; nth <= 12; nth++) {
        Proposal proposal = carriedOut(path + "/" + nth);
        direct.delete(proposal.path(Proposal.COORDINATOR));
        AtomicInteger untilDeletion = new AtomicInteger(nth);
        relay.beforeEach(op -> {
          if (untilDeletion.decrementAndGet() == 0) {
            proposal.cleanUp().thenCompose(x -> direct.async().deleteTree(proposal.root())).join();
          }
        });
        Proposal.State state = soon(new Proposal(reader, proposal.root()).state());
        if (!state.participants().isEmpty()) {
          assertThat(state.proposal()).as("at request %d", nth).isEqualTo(ORDER);
          assertThat(state.done()).as("at request %d", nth).containsExactly("bank");
        }
      }
    }
  }

  /** The coordinator's session is lost, and the participants finish without it. */
  @Test
  void cleanUpBetweenAnyTwoReadsShowsTheDecision() throws Exception {
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient reader = Cuts.client(relay.connectString(), SESSION_MS)) {
      for (int nth = 1; nth <= 12; nth++) {
        Proposal proposal = new Proposal(direct.async(), path + "/" + nth);
        soon(proposal.begin(ORDER, Set.of("bank")));
        soon(proposal.vote("bank", true));
        direct.delete(proposal.path(Proposal.COORDINATOR));
        AtomicInteger untilEnd = new AtomicInteger(nth);
        relay.beforeEach(op -> {
          if (untilEnd.decrementAndGet() == 0) {
            proposal
                .decide()
                .thenCompose(x -> proposal.markDone("bank"))
                .thenCompose(x -> proposal.cleanUp())
                .join();
          }
        });
        assertThat(soon(new Proposal(reader, proposal.root()).decide()))
            .as("at request %d", nth)
            .isPresent();
      }
    }
  }

  @Test
  void proposalThatIsBeingDeletedIsNotDecidedAgain() throws Exception {
    Proposal proposal = carriedOut(path);
    direct.delete(proposal.path(Proposal.COORDINATOR));
    soon(proposal.cleanUp());
    direct.delete(proposal.path(Proposal.DECISION));
    assertThat(soon(proposal.decide())).isEmpty();
    assertThat(children()).isEmpty();
  }
}
