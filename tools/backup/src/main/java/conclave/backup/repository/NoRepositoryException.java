package conclave.backup.repository;

import conclave.backup.store.ObjectStore;

/** A store has neither an index nor another file of a repository. */
public final class NoRepositoryException extends RefusedBackupException {
  NoRepositoryException(ObjectStore store) {
    super("There is no repository at " + store + ".");
  }
}
