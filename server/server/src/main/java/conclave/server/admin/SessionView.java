package conclave.server.admin;

/** A session that this server expires. */
public record SessionView(long sessionId, long expiresAtEpochMs) {}
