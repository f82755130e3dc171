/**
 * What calls share on both transports: admission, memory and queued replies. {@link
 * conclave.etcd.call.RpcMethods} lists the methods, and a {@link conclave.etcd.call.Call} runs one.
 */
@NullMarked
package conclave.etcd.call;

import org.jspecify.annotations.NullMarked;
