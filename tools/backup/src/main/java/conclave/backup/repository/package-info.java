/**
 * The files of a repository, as docs/reference/files.md describes them. {@link
 * conclave.backup.repository.Repository} reads and writes them; {@link
 * conclave.backup.repository.RepositoryArchive} computes past states.
 */
@NullMarked
package conclave.backup.repository;

import org.jspecify.annotations.NullMarked;
