const CLIENTS = "/zookeeper/quota/zookeeper/clients";

/** @type {Record<Api["TenantLimit"]["name"], string>} the titles of a tenant's limits */
export const TENANT_LIMITS = {
  bytes: "Bytes",
  entries: "Znodes and keys",
  operationsPerSecond: "Operations a second",
  bytesPerSecond: "Bytes a second",
  sessions: "Sessions",
  sessionsPerSecond: "New sessions a second",
  watches: "Watches",
  ephemerals: "Ephemerals",
};

/**
 * Whether a client's tenant is a defined one. The names of addresses and client quotas have a colon
 * or a slash, or no letter.
 * @param {string} tenant
 */
export function isDefined(tenant) {
  return /^(?=.*[A-Za-z])(?!(default|other|super)$)[\w.-]+$/.test(tenant);
}

/**
 * Returns the name of the quota that applies to a client, or would: its tenant is such a name or
 * its bare address.
 * @param {string} tenant
 */
export function quotaName(tenant) {
  return /^([\d.]+|[\da-f]*:[\da-f]*:[\da-f:]*(%.*)?)$/.test(tenant) ? `ip:${tenant}` : tenant;
}

/** Whether a client quota of this name can apply to a client. @param {string} name */
export const isQuotaName = (name) =>
  /^(default|ip:([\d.]+|[\da-f]*:[\da-f:.]+(%\w+)?)(\/\d+)?|digest:.+:.+|(sasl|x509|etcd):.+|(\/[^/]+)+)(?<!\s)$/.test(
    name,
  );

/** @param {string} name of a quota for clients, or the path that they use first */
export function limitsPath(name) {
  const parent = name.startsWith("/")
    ? `/zookeeper/quota${name}`
    : `${CLIENTS}/${name.replaceAll("/", "%2F")}`;
  return `${parent}/zookeeper_limits`;
}

/** @param {string} text of a znode with limits @param {string} name */
export function limitIn(text, name) {
  return new RegExp(`(?:^|[,;])\\s*${name}=(\\d+)`).exec(text)?.[1] ?? "";
}

/**
 * Sets or removes limits, and keeps the others.
 * @param {string} text
 * @param {Record<string, string>} limits an empty value removes one
 */
export function withLimits(text, limits) {
  const separator = /(^|[,;])(count|bytes)=/.test(text) ? ";" : ",";
  return Object.entries(limits).reduce((result, [name, value]) => {
    const rest = result
      .replace(new RegExp(`(^|[,;])\\s*${name}=[^,;]*`, "g"), "")
      .replace(/^[,;]/, "");
    return value ? `${rest}${rest && separator}${name}=${value}` : rest;
  }, text.trim());
}
