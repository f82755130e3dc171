package conclave.state;

/**
 * The settings that the state machine needs. All members of an ensemble should have the same.
 *
 * @param extendedTypesEnabled permits TTL znodes, which changes how {@code ephemeralOwner} is read
 * @param enforceQuota refuses requests beyond all hard quotas, also those without a mark
 * @param skipAcl disables permission checks
 * @param closeSessionPaths whether transactions that close a session contain the paths of its
 *     ephemerals
 * @param digestEnabled computes the tree's digest and adds it to transactions
 * @param reconfigEnabled permits clients to change the ensemble's configuration
 * @param localSessionsEnabled permits unknown sessions everything except ephemerals, because they
 *     may be local sessions of another member
 * @param authSchemes the schemes that are valid in ACLs
 * @param limits bounds for single requests and sessions
 * @param protection the rules in addition to ACLs
 */
public record StateConfig(
    boolean extendedTypesEnabled,
    boolean enforceQuota,
    boolean skipAcl,
    boolean closeSessionPaths,
    boolean digestEnabled,
    boolean reconfigEnabled,
    boolean localSessionsEnabled,
    AuthSchemes authSchemes,
    StateLimits limits,
    TreeProtection protection) {

  /** ZooKeeper's defaults. */
  public static final StateConfig DEFAULT =
      new StateConfig(
          false,
          false,
          false,
          true,
          true,
          false,
          false,
          AuthSchemes.DEFAULT,
          StateLimits.DEFAULT,
          TreeProtection.NONE);

  public StateConfig withExtendedTypes(boolean value) {
    return new StateConfig(
        value,
        enforceQuota,
        skipAcl,
        closeSessionPaths,
        digestEnabled,
        reconfigEnabled,
        localSessionsEnabled,
        authSchemes,
        limits,
        protection);
  }

  public StateConfig withSkipAcl(boolean value) {
    return new StateConfig(
        extendedTypesEnabled,
        enforceQuota,
        value,
        closeSessionPaths,
        digestEnabled,
        reconfigEnabled,
        localSessionsEnabled,
        authSchemes,
        limits,
        protection);
  }

  public StateConfig withReconfig(boolean value) {
    return new StateConfig(
        extendedTypesEnabled,
        enforceQuota,
        skipAcl,
        closeSessionPaths,
        digestEnabled,
        value,
        localSessionsEnabled,
        authSchemes,
        limits,
        protection);
  }

  public StateConfig withLocalSessions(boolean value) {
    return new StateConfig(
        extendedTypesEnabled,
        enforceQuota,
        skipAcl,
        closeSessionPaths,
        digestEnabled,
        reconfigEnabled,
        value,
        authSchemes,
        limits,
        protection);
  }
}
