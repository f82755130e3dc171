import assert from "node:assert/strict";
import { test } from "node:test";
import {
  consoleTimeMs,
  setConsoleTime,
} from "../../main/resources/conclave/console/ui/lib/clock.js";
import { rangeOf, selection } from "../../main/resources/conclave/console/ui/lib/range.js";

test("a view has a moving range, a fixed one, or none", () => {
  assert.deepEqual(rangeOf({ last: "15" }, 1_000_000), { sinceMs: 100_000 });
  assert.deepEqual(rangeOf({ last: "15", since: "5", until: "9" }, 0), { sinceMs: 5, untilMs: 9 });
  for (const view of [{}, { last: "toString" }, { since: "9", until: "5" }, { since: "x" }]) {
    assert.deepEqual(rangeOf(view, 0), {});
  }
});

test("a selection covers the time that its points stand for", () => {
  const minutes = [60_000, 120_000, 180_000];
  assert.deepEqual(selection(minutes, 120_000, 120_000), {
    last: "",
    since: 60_000,
    until: 120_000,
  });
  assert.deepEqual(selection([20_000, 22_000], 22_000, 22_000), {
    last: "",
    since: 16_000,
    until: 26_000,
  });
});

test("the present follows the console's clock", (context) => {
  let browserMs = 9_000_000;
  context.mock.method(Date, "now", () => browserMs);
  setConsoleTime(1_000_000);
  browserMs += 5;
  assert.equal(consoleTimeMs(), 1_000_005);
});
