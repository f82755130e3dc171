package conclave.server.capacity;

import conclave.report.Api;

/** A subtree of znodes, or the keys with a prefix. */
public record Place(Api api, String path) {}
