package conclave.state;

import conclave.protocol.tenant.TenantSpec;

/** A tenant, and the size of its znodes and keys as {@code du} counts it. */
public record TenantUse(TenantSpec tenant, Use use) {}
