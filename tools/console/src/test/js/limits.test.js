import assert from "node:assert/strict";
import { test } from "node:test";
import {
  limitIn,
  limitsPath,
  quotaName,
  withLimits,
} from "../../main/resources/conclave/console/ui/lib/limits.js";

test("a tenant names the znode of its quota", () => {
  const paths = ["10.0.0.7", "0:0:0:0:0:0:0:1", "ip:10.0.0.0/8", "etcd:ann", "/app"].map((tenant) =>
    limitsPath(quotaName(tenant)).replace(/^\/zookeeper\/quota|\/zookeeper_limits$/g, ""),
  );
  assert.deepEqual(paths, [
    "/zookeeper/clients/ip:10.0.0.7",
    "/zookeeper/clients/ip:0:0:0:0:0:0:0:1",
    "/zookeeper/clients/ip:10.0.0.0%2F8",
    "/zookeeper/clients/etcd:ann",
    "/app",
  ]);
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
