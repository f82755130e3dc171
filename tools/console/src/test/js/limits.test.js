import assert from "node:assert/strict";
import { test } from "node:test";
import {
  isDefined,
  isQuotaName,
  limitIn,
  limitsPath,
  quotaName,
  withLimits,
} from "../../main/resources/conclave/console/ui/lib/limits.js";

test("a tenant names the znode of its quota", () => {
  const paths = ["10.0.0.7", "0:0:0:0:0:0:0:1", "ip:10.0.0.0/8", "etcd:ann", "/svc/app"].map(
    (tenant) =>
      limitsPath(quotaName(tenant)).replace(/^\/zookeeper\/quota|\/zookeeper_limits$/g, ""),
  );
  assert.deepEqual(paths, [
    "/zookeeper/clients/ip:10.0.0.7",
    "/zookeeper/clients/ip:0:0:0:0:0:0:0:1",
    "/zookeeper/clients/ip:10.0.0.0%2F8",
    "/zookeeper/clients/etcd:ann",
    "/svc/app",
  ]);
});

test("only a name that a client can have is that of a quota", () => {
  const valid = ["default", "/svc/app", "ip:10.0.0.0/8", "ip:::1", "digest:a:b=", "x509:CN=a b"];
  const others = ["worker-1", "worker:1", "ip:worker-1", "ip:10.0.0.7:5546", "digest:a", "/app/"];
  assert.deepEqual([...valid, ...others].filter(isQuotaName), valid);
});

test("a defined tenant is neither an address nor a client quota", () => {
  const defined = ["cafe", "1a", "Team_B.eu-1"];
  const others = [
    "10.0.0.7",
    "fe80:0:0:0:0:0:0:1%eth0",
    "sasl:ann",
    "/svc/a",
    "super",
    "other",
    "",
  ];
  assert.deepEqual([...defined, ...others].filter(isDefined), defined);
  assert.equal(quotaName("cafe"), "cafe");
  assert.equal(quotaName(others[1]), `ip:${others[1]}`);
});

test("other limits stay", () => {
  const limits = { operationsPerSecond: "5", bytesPerSecond: "" };
  assert.equal(withLimits("", limits), "operationsPerSecond=5");
  assert.equal(withLimits("bytesPerSecond=1,watches=9", limits), "watches=9,operationsPerSecond=5");
  assert.equal(
    withLimits("count=3,bytes=-1;operationsPerSecond=1", limits),
    "count=3,bytes=-1;operationsPerSecond=5",
  );
  assert.equal(limitIn("count=3,bytes=-1;bytesPerSecond=70", "bytesPerSecond"), "70");
});
