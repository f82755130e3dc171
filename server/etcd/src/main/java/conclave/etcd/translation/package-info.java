/**
 * Translates between the API's messages and the keyspace. Begin with {@link
 * conclave.etcd.translation.RequestTranslator} and {@link conclave.etcd.translation.Responses}.
 */
@NullMarked
package conclave.etcd.translation;

import org.jspecify.annotations.NullMarked;
