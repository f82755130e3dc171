/**
 * What a method of the API is, independent of its transport. An {@link conclave.etcd.rpc.RpcMethod}
 * answers through a {@link conclave.etcd.rpc.ReplyStream}.
 */
@NullMarked
package conclave.etcd.rpc;

import org.jspecify.annotations.NullMarked;
