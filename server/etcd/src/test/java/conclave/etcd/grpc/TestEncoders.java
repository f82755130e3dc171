package conclave.etcd.grpc;

import conclave.etcd.rpc.PieceEncoder;

/** Gives tests of other packages the encoder for gRPC. */
public final class TestEncoders {
  private TestEncoders() {}

  public static PieceEncoder grpc(Object message) {
    return new GrpcPieces(message);
  }
}
