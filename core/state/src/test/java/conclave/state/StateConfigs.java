package conclave.state;

/** Copies a configuration with one other setting. */
final class StateConfigs {
  private StateConfigs() {}

  static StateConfig withProtection(StateConfig base, TreeProtection value) {
    return new StateConfig(
        base.extendedTypesEnabled(),
        base.enforceQuota(),
        base.skipAcl(),
        base.closeSessionPaths(),
        base.digestEnabled(),
        base.reconfigEnabled(),
        base.localSessionsEnabled(),
        base.authSchemes(),
        base.limits(),
        value);
  }

  static StateConfig withEnforceQuota(StateConfig base, boolean value) {
    return new StateConfig(
        base.extendedTypesEnabled(),
        value,
        base.skipAcl(),
        base.closeSessionPaths(),
        base.digestEnabled(),
        base.reconfigEnabled(),
        base.localSessionsEnabled(),
        base.authSchemes(),
        base.limits(),
        base.protection());
  }

  static StateConfig withCloseSessionPaths(StateConfig base, boolean value) {
    return new StateConfig(
        base.extendedTypesEnabled(),
        base.enforceQuota(),
        base.skipAcl(),
        value,
        base.digestEnabled(),
        base.reconfigEnabled(),
        base.localSessionsEnabled(),
        base.authSchemes(),
        base.limits(),
        base.protection());
  }

  static StateConfig withLimits(StateConfig base, StateLimits value) {
    return new StateConfig(
        base.extendedTypesEnabled(),
        base.enforceQuota(),
        base.skipAcl(),
        base.closeSessionPaths(),
        base.digestEnabled(),
        base.reconfigEnabled(),
        base.localSessionsEnabled(),
        base.authSchemes(),
        value,
        base.protection());
  }
}
