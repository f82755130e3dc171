/** Writes files that contain secrets or data; see {@link conclave.admin.files.PrivateFiles}. */
@NullMarked
package conclave.admin.files;

import org.jspecify.annotations.NullMarked;
