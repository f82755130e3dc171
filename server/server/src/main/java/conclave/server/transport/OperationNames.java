package conclave.server.transport;

import conclave.protocol.OpCode;

/** The names of operations in the output of the four-letter word {@code cons}. */
final class OperationNames {
  private OperationNames() {}

  static String of(OpCode op) {
    return switch (op) {
      case NOTIFICATION -> "NOTI";
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL, CREATE_IF_NOT_EXISTS -> "CREA";
      case DELETE, DELETE_CONTAINER, TRY_REMOVE, REMOVE_RECURSIVE -> "DELE";
      case EXISTS, GET_OWNER -> "EXIS";
      case GET_DATA -> "GETD";
      case SET_DATA -> "SETD";
      case GET_ACL -> "GETA";
      case SET_ACL -> "SETA";
      case GET_CHILDREN,
          GET_CHILDREN2,
          FILTERED_LIST,
          LIST_WITH_DATA,
          LIST_RECURSIVE,
          GET_CHILDREN_PAGE ->
          "GETC";
      case SYNC -> "SYNC";
      case PING -> "PING";
      case CHECK, CHECK_NOT_EXISTS, CHECK_STAT -> "CHEC";
      case MULTI -> "MULT";
      case RECONFIG -> "RECO";
      case CHECK_WATCHES -> "CHEW";
      case REMOVE_WATCHES -> "REMW";
      case MULTI_READ -> "MULR";
      case AUTH -> "AUTH";
      case SET_WATCHES, SET_WATCHES2 -> "SETW";
      case SASL -> "SASL";
      case GET_EPHEMERALS -> "GETE";
      case GET_ALL_CHILDREN_NUMBER -> "GETN";
      case ADD_WATCH -> "ADDW";
      case WHO_AM_I -> "WHOA";
      case CREATE_SESSION -> "SESS";
      case CLOSE_SESSION -> "CLOS";
      case ERROR -> "ERRO";
    };
  }
}
