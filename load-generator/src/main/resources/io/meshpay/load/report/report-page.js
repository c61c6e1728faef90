"use strict";

// Builds the page: headline, charts and tables. Strings from the run are inserted as text, never as
// HTML.

const root = document.documentElement;

/** Exposes script errors and policy violations in the DOM, where tests can see them. */
window.addEventListener("error", (event) => (root.dataset.error = event.message));
document.addEventListener("securitypolicyviolation", (event) => (root.dataset.error = event.blockedURI));

/** Creates an element with attributes and children. Strings become text nodes. */
function element(name, attributes, ...children) {
  const node = document.createElement(name);
  Object.entries(attributes || {}).forEach(([key, value]) => node.setAttribute(key, value));
  node.append(...children.filter((child) => child !== null && child !== undefined));
  return node;
}

function table(head, rows) {
  const cell = (value) =>
    typeof value === "string"
      ? element("td", { class: "text" }, value)
      : element("td", {}, formatted(value));
  const isText = (index) => rows.length > 0 && typeof rows[0][index] === "string";
  const headCell = (text, index) =>
    element("th", { scope: "col", class: isText(index) ? "text" : "number" }, text);
  return element(
    "table",
    {},
    head.length ? element("thead", {}, element("tr", {}, ...head.map(headCell))) : null,
    element("tbody", {}, ...rows.map((row) => element("tr", {}, ...row.map(cell)))),
  );
}

/** Wraps a wide table in a region that scrolls independently, also by keyboard. */
const scrolling = (name, content) =>
  element("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": name }, content);

function panel(title, content, note) {
  return element(
    "section",
    { class: "table" },
    element("h3", {}, title),
    note ? element("p", { class: "soft" }, note) : null,
    scrolling(title, content),
  );
}

// The headline.

function invalidReasons(run) {
  const found = [];
  if (run.interrupted) {
    found.push("The final state and the thresholds were not checked.");
  }
  if (!run.payments) {
    found.push("No payment completed.");
  }
  Object.entries(run.errors || {}).forEach(([kind, count]) =>
    found.push(formatted(count) + " payments failed with " + kind + "."),
  );
  if (run.ordersRanOut) {
    found.push("The run ended early because it ran out of pre-signed orders, funds or wallets.");
  }
  return found.concat((run.check && run.check.differences) || []);
}

function checked(check) {
  if (!check || !check.accountsRead) {
    return " The responses were correct. No account was compared.";
  }
  const compared = " The responses and the " + formatted(check.accountsRead) + " compared accounts were correct";
  return compared + (check.delivered === false ? ", but not every authority has every certificate." : ".");
}

function verdict(run) {
  const errors = invalidReasons(run);
  const warnings = [];
  if (run.bottleneck) {
    warnings.push("Bottleneck: " + run.bottleneck.text + ".");
  }
  const protections = { meshKey: "mesh key", fsync: "fsync", accountQuotas: "account quotas" };
  for (const state of ["off", "unknown"]) {
    const names = Object.keys(protections).filter((key) => run.protections && run.protections[key] === state);
    if (names.length) {
      warnings.push("Protections that were " + state + ": " + names.map((key) => protections[key]).join(", ") + ".");
    }
  }
  if (run.warmup && !run.warmup.steady) {
    warnings.push("The rate was not steady after " + Math.round(run.warmup.seconds) + " s of warm-up.");
  }
  if (run.unmeasuredFailures) {
    warnings.push(formatted(run.unmeasuredFailures) + " payments failed outside this measurement. Their accounts were not used again.");
  }
  (run.discarded || []).forEach((each) =>
    warnings.push("An earlier measurement ran out of orders. Its slowest payment took " + formatted(Math.round(each.maxMicros / 1000)) + " ms."),
  );
  if (run.late) {
    warnings.push(formatted(run.late) + " payments started more than a millisecond late.");
  }
  if (run.dropped) {
    warnings.push(formatted(run.dropped) + " payments were dropped: the offered rate exceeded capacity.");
  }
  if (run.stealPercent >= 2) {
    warnings.push("CPU steal time was " + Math.round(run.stealPercent) + " %.");
  }
  if (run.standstills && run.standstills.count) {
    const longest = Math.round(run.standstills.longestMillis);
    warnings.push(
      "CPU stalls: " + formatted(run.standstills.count) + ", the longest " + longest + " ms. Latencies include these stalls.",
    );
  }
  const missed = (run.thresholds || []).filter((each) => !each.met).map((each) => each.threshold);
  const box = element("div", { class: run.valid && !missed.length ? "verdict" : "verdict bad" });
  if (missed.length) {
    box.append(element("p", {}, element("strong", {}, "Threshold not met:"), " " + missed.join(", ")));
  }
  if (run.model !== "closed" && run.payments < run.offered) {
    warnings.unshift(formatted(run.payments) + " of " + formatted(run.offered) + " scheduled payments completed before the end.");
  }
  const [title, meaning] = run.interrupted
    ? ["Interrupted.", " These results cover only the part that ran."]
    : run.valid
      ? ["Valid.", checked(run.check)]
      : ["Invalid.", " Do not rely on these results."];
  box.append(element("p", {}, element("strong", {}, title), meaning));
  const list = errors.concat(warnings);
  if (list.length) {
    box.append(element("ul", {}, ...list.map((text) => element("li", {}, text))));
  }
  return box;
}

function bigNumber(name, value, unit) {
  return element(
    "div",
    {},
    element("dt", {}, name),
    element("dd", {}, formatted(value), " ", element("small", {}, unit)),
  );
}

const MODELS = {
  closed: "closed loop: each payment starts when an earlier one completes",
  open: "open loop: latency is measured from each payment's scheduled start",
  burst: "open loop with bursts: latency is measured from each payment's scheduled start",
  ramp: "ramp: open-loop steps that find the highest rate that meets the objective",
};

function headline(run) {
  const payment = run.latencyMicros.payment;
  const when = (run.finishedAt || "").slice(0, 16).replace("T", " ") + (run.finishedAt ? " UTC" : "");
  const best = run.model === "ramp" && run.settings.slo && (run.steps || []).some((step) => step.met);
  const machine = run.machine || {};
  return [
    element("h1", {}, run.label ? "Load test: " + run.label : "Load test"),
    element("p", {}, run.target || ""),
    element(
      "p",
      { class: "soft" },
      [formatted(run.payments) + " payments in " + formatted(run.durationSeconds) + " s", MODELS[run.model], when]
        .filter(Boolean)
        .join(" · "),
    ),
    element(
      "p",
      { class: "soft" },
      [machine.cpu, machine.cores && machine.cores + " cores", machine.kernel, machine.java && "Java " + machine.java]
        .filter(Boolean)
        .join(" · "),
    ),
    element(
      "dl",
      { class: "numbers" },
      bigNumber(best ? "highest rate with " + run.settings.slo : "throughput", Math.round(run.paymentsPerSecond), "payments/s"),
      bigNumber("latency p50", millis(payment.p50), "ms"),
      bigNumber("p99", millis(payment.p99), "ms"),
      bigNumber("p99.9", millis(payment.p999), "ms"),
    ),
    ...worstWindow(run),
    ...batchedShare(run),
    verdict(run),
  ];
}

function batchedShare({ batched, offered, dropped, unbatchedReason }) {
  if (batched === undefined) {
    return [];
  }
  const reason = unbatchedReason ? ": " + unbatchedReason : "";
  return [element("p", {}, ((100 * batched) / Math.max(1, offered - dropped)).toFixed(1) + " % of the payments were batched" + reason + ".")];
}

function worstWindow({ worstWindow: worst }) {
  if (!worst) {
    return [];
  }
  const rate = formatted(Math.round(worst.paymentsPerSecond)) + " payments/s";
  const drop = Number(worst.percentBelowMean).toFixed(1) + " % below the mean";
  return [element("p", {}, "Worst " + worst.durationSeconds + " s: " + rate + ", starting at " + worst.startSecond + " s, " + drop + ".")];
}

// Figures.

const charts = [];

function figureElement(figure) {
  const described = figure.title + ": " + figure.series.map((series) => series.label).join(", ");
  const canvas = element("canvas", { id: "chart-" + figure.id, role: "img", "aria-label": described });
  const details = element("details", {}, element("summary", {}, "Show as table"));
  details.addEventListener(
    "toggle",
    () => details.append(scrolling(figure.title, table(figure.table.head, figure.table.rows))),
    { once: true },
  );
  charts.push({ figure, canvas, chart: null });
  return element(
    "figure",
    {},
    element("figcaption", {}, element("h3", {}, figure.title), element("p", { class: "soft" }, figure.note || "")),
    element("div", { class: "plot" }, canvas),
    details,
  );
}

/** Exposes each chart's plot area and series colours in the DOM, for rendering tests. */
function expose() {
  root.dataset.width = root.scrollWidth;
  for (const { figure, canvas, chart } of charts) {
    const box = canvas.getBoundingClientRect();
    const area = chart.chartArea;
    canvas.dataset.area = JSON.stringify([
      Math.round(box.left + window.scrollX + area.left),
      Math.round(box.top + window.scrollY + area.top),
      Math.round(area.width),
      Math.round(area.height),
    ]);
    canvas.dataset.series = JSON.stringify(
      figure.series.map((series, index) => [series.label, seriesColour(index)]),
    );
  }
}

function drawAll(size) {
  Chart.defaults.font.family = getComputedStyle(document.body).fontFamily;
  for (const entry of charts) {
    if (entry.chart) {
      entry.chart.destroy();
    }
    entry.chart = draw(entry.figure, entry.canvas, size);
  }
  expose();
}

// Tables.

function costTable(run) {
  const payments = Math.max(1, run.paymentsWithDrain || run.payments);
  const cpuTime = run.cpuMicrosPerPayment || {};
  const journal = run.journal || {};
  const sides = [run.authorityProcess || {}, run.generatorProcess || {}];
  const row = (name, of) => [name, ...sides.map(of)];
  const per = (value) => (typeof value === "number" ? value / payments : null);
  return table(
    ["", "authority", "generator"],
    [
      ["CPU time per payment, µs", numberOrNull(cpuTime.authority), numberOrNull(cpuTime.generator)],
      row("context switches per payment", (of) =>
        "voluntarySwitches" in of ? per(of.voluntarySwitches + of.involuntarySwitches) : null),
      ["journal, records/s", numberOrNull(journal.recordsPerSecond), null],
      ["journal, bytes per payment", numberOrNull(journal.bytesPerPayment), null],
      row("resident memory, MB", (of) => (of.residentBytes ? Math.round(of.residentBytes / 2 ** 20) : null)),
      row("GC pauses", (of) => numberOrNull(of.gcPauses)),
      row("total GC pause time, ms", (of) => numberOrNull(of.gcPauseMillis)),
      row("allocated per payment, bytes", (of) => per(of.allocatedBytes)),
    ].filter(([, ...values]) => values.some((value) => value !== null)),
  );
}

function pairs(entries) {
  return table(
    [],
    entries.filter(([, value]) => value !== undefined && value !== "").map(([name, value]) => [name, String(value)]),
  );
}

function machineTable(run) {
  const machine = run.machine || {};
  const memory = Number(machine.memoryBytes || 0) / 2 ** 30;
  return pairs([
    ["processor", machine.cpu],
    ["cores", machine.cores],
    ["memory", memory ? formatted(memory) + " GB" : ""],
    ["system", machine.kernel],
    ["Java", machine.java],
    ["MeshPay", run.version],
    [
      "reference speed V",
      run.opensslVerificationsPerSecond
        ? formatted(run.opensslVerificationsPerSecond) + "/s on one core (openssl speed ed25519)"
        : run.opensslFailure && "unknown: " + run.opensslFailure,
    ],
    [
      "single signature verifications",
      run.singleVerificationsPerSecond
        ? formatted(run.singleVerificationsPerSecond) + "/s on one core (" + run.verifier + ")"
        : "",
    ],
    [
      "ratio of throughput to verification rate",
      run.singleVerificationsPerSecond
        ? (run.paymentsPerSecond / run.singleVerificationsPerSecond).toFixed(2)
        : "",
    ],
  ]);
}

function failureTable(run) {
  return table(
    ["", "count"],
    [
      ...Object.entries(run.errors || {}).map(([kind, count]) => ["failed with " + kind, count]),
      ["failed payments, total", Object.values(run.errors || {}).reduce((sum, count) => sum + count, 0)],
      ["requests rejected as busy and retried", numberOrNull(run.repeats)],
      ["payments started more than 1 ms late", numberOrNull(run.late)],
      ["payments dropped", numberOrNull(run.dropped)],
    ].filter(([, count]) => count !== null),
  );
}

function checkTable(run) {
  const check = run.check;
  return pairs([
    ["payments executed by each authority", "executions" in check ? formatted(check.executions) : "unknown"],
    ["payments acknowledged, warm-up included", formatted(check.acknowledged)],
    ["accounts compared", formatted(check.accountsRead)],
    ["response signatures verified", "signaturesVerified" in check ? formatted(check.signaturesVerified) : "all, by the clients"],
    ["all certificates delivered to all authorities", "delivered" in check ? (check.delivered ? "yes" : "no") : ""],
    ["differences", check.differences.length ? check.differences.join("; ") : run.interrupted || !check.accountsRead ? "not checked" : "none"],
  ]);
}

function hostileTable(run) {
  return table(
    ["kind", "sent", "correct response", "busy", "wrong response"],
    Object.entries(run.hostile).map(([kind, of]) => [kind, of.sent, of.right, of.busy, of.wrong]),
  );
}

function connectionsTable(run) {
  return table(
    ["kind", "opened", "answered", "closed by the authority", "held back (backpressure)", "mishandled"],
    Object.entries(run.hostileConnections).map(([kind, of]) => [
      kind,
      of.opened,
      of.answered,
      of.closedByTarget,
      of.heldBack,
      of.wrong,
    ]),
  );
}

function generatorsTable(run) {
  return table(
    ["generator", "payments/s", "CPU time per payment, µs", "processor", "cores", "valid"],
    run.generators.map((of) => [
      of.generator.number,
      of.paymentsPerSecond,
      of.cpuMicrosPerPayment.generator,
      of.machine.cpu,
      of.machine.cores,
      of.valid ? "yes" : "no",
    ]),
  );
}

function metricsTable(run) {
  return table(["metric", "increase"], Object.entries(run.authorityMetrics));
}

function tables(run) {
  const panels = [
    run.generators ? panel("Generators", generatorsTable(run)) : panel("Resource usage", costTable(run)),
    panel("Failures and rejections", failureTable(run)),
  ];
  if (run.thresholds && run.thresholds.length) {
    panels.push(panel("Thresholds", pairs(run.thresholds.map((each) => [each.threshold, each.met ? "met" : "not met"]))));
  }
  if (run.steps && run.steps.length) {
    const steps = ramp(run).table;
    panels.unshift(panel("Ramp steps, in the order run", table(steps.head, steps.rows)));
  }
  if (Object.keys(run.authoritySteps || {}).length) {
    const steps = authoritySteps(run).table;
    panels.push(panel("Authority pipeline stages", table(steps.head, steps.rows)));
  }
  if (Object.keys(run.hostile || {}).length) {
    panels.push(panel("Hostile messages", hostileTable(run), "Sent concurrently with the payments. Each must get the expected response."));
  }
  if (Object.keys(run.hostileConnections || {}).length) {
    panels.push(panel("Hostile connections", connectionsTable(run), "Opened alongside the regular connections, which must not be affected."));
  }
  if (run.check) {
    panels.push(panel("Authority state check", checkTable(run)));
  }
  panels.push(panel(run.settings && run.settings.remote ? "The generator's machine" : "Machine", machineTable(run)), panel("Settings", pairs(Object.entries(run.settings || {}))));
  if (Object.keys(run.authorityMetrics || {}).length) {
    panels.push(panel("Authority counters", metricsTable(run), "Increase during the measurement."));
  }
  return panels;
}

function shownStep(run) {
  return run.model === "ramp" && run.steps && run.steps.length
    ? element("p", { class: "soft" }, "Except for the ramp chart, all results are from one step: the highest that met the objective, or the last if none did.")
    : null;
}

function build(run) {
  document.getElementById("headline").append(...headline(run));
  const figures = figuresOf(run);
  document.getElementById("report").append(
    element("h2", {}, "Charts"),
    shownStep(run) || "",
    figures.length
      ? element("div", { class: "grid" }, ...figures.map(figureElement))
      : element("p", {}, "The run was shorter than one second, so there is nothing to draw."),
    element("h2", {}, "Details"),
    element("div", { class: "grid" }, ...tables(run)),
  );
  document.getElementById("origin").textContent =
    "Generated by meshpay bench" + (run.version ? " " + run.version : "") + ". This page is self-contained and makes no network requests.";
}

build(JSON.parse(document.getElementById("run").textContent));
drawAll();
window.matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => drawAll());
window.addEventListener("resize", () => requestAnimationFrame(expose));
window.addEventListener("beforeprint", () => {
  root.dataset.paper = "";
  drawAll({ width: 660, height: 280 });
});
window.addEventListener("afterprint", () => {
  delete root.dataset.paper;
  drawAll();
});
window.addEventListener("load", expose);
root.dataset.ready = "true";
