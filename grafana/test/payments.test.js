// Checks the home dashboard's "Payments" with promtool, in situations that last only moments on real servers.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const home = JSON.parse(readFileSync(new URL("../dashboards/committee.json", import.meta.url), "utf8"));
const expr = home.panels.find(({ title }) => title === "Payments").targets[0].expr.replaceAll("$committee", "c");

/** Each authority has its votes, executions and fetched certificates, with a sample every five seconds. */
function assertPayments(expected, authorities) {
  const input_series = authorities.flatMap((counters, index) =>
    ["votes", "executions", "certificates_fetched"].map((name, i) => ({
      series: `meshpay_${name}_total{committee="c", authority="a${index}"}`,
      values: counters[i],
    })),
  );
  const exp_samples = expected === undefined ? [] : [{ labels: "{}", value: expected }];
  const tests = [{ interval: "5s", input_series, promql_expr_test: [{ expr, eval_time: "1m", exp_samples }] }];
  // Node.js gives a child a socket as its standard input, which /dev/stdin cannot open.
  const run = spawnSync("sh", ["-c", "cat | promtool test rules /dev/stdin"], { input: JSON.stringify({ tests }), encoding: "utf8" });
  assert.equal(run.status, 0, run.stdout + run.stderr);
}

const IDLE = "900x12";
const STEADY = "0+100x12";
const FAST = "0+1000x12";

test("steady payments count once", () =>
  assertPayments(20, [
    [STEADY, STEADY, IDLE],
    [STEADY, STEADY, IDLE],
  ]));
test("a catch-up that has not ended does not count", () => assertPayments(0, [[IDLE, FAST, IDLE]]));
test("a catch-up does not add to the payments", () => assertPayments(20, [[STEADY, FAST, IDLE]]));
test("votes without a quorum do not count", () => assertPayments(0, [[STEADY, IDLE, IDLE]]));
test("a catch-up without a quorum does not count", () => assertPayments(0, [[STEADY, FAST, FAST]]));
test("payments that ended ten seconds ago do not count", () => assertPayments(0, [["0+100x10 1000x1", "0+100x10 1000x1", IDLE]]));
test("a dead authority has no rate", () => assertPayments(undefined, [["0+100x10 stale", "0+100x10 stale", "0x10 stale"]]));
