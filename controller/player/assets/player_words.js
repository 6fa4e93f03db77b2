"use strict";
// Says in sentences what a step does. All results are plain text.
/* global timeText, Run */
/* exported momentText, narrate */

/** @param {string} text @param {number} length */
const clip = (text, length) => (text.length > length ? text.slice(0, length - 1) + "…" : text);
/** @param {number} time */
const momentText = (time, digits = 3) => (time / 1e9).toFixed(digits) + " s";
/** @param {number} length */
const lengthText = (length) => timeText(length / 1e9);
/** @param {number} end @param {number} time */
const leftText = (end, time) => (end > time ? lengthText(end - time) + " left" : end > 0 ? "run out" : "not running");

/** @param {RunEvent} invoked */
function operationText(invoked) {
  const value = invoked.key && invoked.f === "write" ? `= ${invoked.value ?? "nil"}` : invoked.value;
  return [invoked.f, invoked.key && `key ${invoked.key}`, value].filter((word) => word !== undefined).join(" ");
}

/** @param {RunEvent} completed */
function resultText(completed) {
  if (completed.outcome !== "ok") {
    return (completed.outcome === "fail" ? "failed" : "unknown") + (completed.error ? ` (${completed.error})` : "");
  }
  if (completed.value === undefined) return completed.of.f === "read" ? "empty" : "ok";
  return completed.value === completed.of.value ? "ok" : completed.value;
}

/** @param {RunEvent} completed */
function outcomeText(completed) {
  return resultText(completed) + (completed.remark ? `, ${completed.remark}` : "");
}

/** The keys whose values a change of a node's disk has set. */
/** @param {EventOf<"disk"> | EventOf<"unsynced">} change */
function writtenKeys({ value, before }) {
  const known = new Map(before?.value[0]);
  const keys = value[0].filter(([key, text]) => known.get(key) !== text).map(([key]) => key);
  return keys.join(", ");
}

const lifeWords = { up: "runs again", down: "is down", paused: "is paused" };
/** @type {Sentences} */
const sentenceOf = {
  arrived: ({ of }, state) =>
    state && state.life(of.to) === "paused"
      ? `${clip(of.label, 90)} from ${of.from} waits for ${of.to}, which is paused`
      : `${of.to} receives ${clip(of.label, 90)} from ${of.from}`,
  invoked: (event) => `${event.client} asks ${event.node || "the cluster"}: ${operationText(event)}`,
  completed: (event) =>
    (event.outcome === "ok" && event.node ? `${event.node} answers ` : "") +
    `${event.of.client}: ${operationText(event.of)} → ${outcomeText(event)}`,
  fault: (event) => `Fault: ${event.text}`,
  healed: (event) => `Healed: ${event.of.text}`,
  life: (event) => `${event.node} ${lifeWords[event.value]}`,
  note: (event) => (event.text.startsWith(event.node) ? event.text : `${event.node}: ${event.text}`),
  log: (event) => `${event.node} logs: ${clip(event.text, 120)}`,
  sent: (event) => event.claim && `${event.from} acts as the leader of term ${event.claim}`,
  entries: ({ node, value, before }, state) => {
    const known = new Set((before ? before.value.flat() : []).map((entry) => String(entry.slice(0, 3))));
    /** @param {Entry[]} entries */
    const highest = (entries) => entries.slice(-1).filter((entry) => !known.has(String(entry.slice(0, 3))));
    // The view of a log stays at the entry of the violation, so the log may go on after it.
    const verb = state && state.value("focus", "", 0) === 0 ? "ends with" : "has";
    return value.flatMap(highest).map(([index, , text]) => `The log of ${node} now ${verb} #${index}, ${text}`)[0];
  },
  disk: (event) => writtenKeys(event) && `The disk of ${event.node} now has ${writtenKeys(event)}`,
  unsynced: (event) => writtenKeys(event) && `${event.node} writes ${writtenKeys(event)}, which a crash can still take`,
  role: ({ node, value, before }) => {
    if (value.includes("recovering")) return `${node} has lost its data, and is recovering`;
    return before && `${node} becomes ${value.join(" and ")}`;
  },
};

/** One sentence for all receivers of the same message. */
/** @param {Step} step */
function messageSentences(step) {
  /** @type {Map<string, string[]>} */
  const receivers = new Map();
  for (const event of step.events.filter(({ what }) => what === "sent" || what === "lost")) {
    const { from, to, label } = event.of || event;
    const start = event.of
      ? `Lost (${event.text}): ${clip(label, 90)} from ${from}`
      : `${from} sends ${clip(label, 90)}`;
    receivers.set(start, [...(receivers.get(start) || []), to]);
  }
  return [...receivers].map(([start, names]) => `${start} to ${names.join(", ")}`);
}

/** Timers are reset all the time, so they are mentioned only when a fault moves them. */
/** @param {Step} step */
function changeSentences(step) {
  const parts = ["facts", "values", ...(step.events.some(({ what }) => what === "clock") ? ["timers"] : [])];
  return /** @type {ListChange[]} */ (step.events)
    .filter((event) => event.before && parts.includes(event.what))
    .flatMap((event) =>
      event.value.flatMap((pairs, copy) => {
        const before = new Map(/** @type {[string, string | number][]} */ (event.before.value[copy]));
        /** @param {string | number | undefined} value */
        const text = (value) => (event.what === "timers" ? leftText(/** @type {number} */ (value), step.time) : value);
        return pairs
          .filter(([name, value]) => before.has(name) && text(before.get(name)) !== text(value))
          .map(([name, value]) => `On ${event.node}, ${name}: ${text(before.get(name))} → ${text(value)}`);
      }),
    );
}

/** @param {Step} step */
function expirySentences(step) {
  return /** @type {Change<"timers">[]} */ (step.events)
    .filter((event) => event.what === "timers" && event.before)
    .flatMap((event) =>
      event.before.value
        .flat()
        .filter(([, end]) => end === step.time)
        .map(([name]) => `The previous ${name} of ${event.node} has run out`),
    );
}

/** What is odd about the state, whichever step led to it. */
/** @param {Run} run @param {State} state */
function warningsOf(run, state) {
  const warnings = [];
  const leaders = run.nodes.filter((node) => state.roles(node).includes("leader"));
  /** @param {string} node */
  const named = (node) => `${node} (${state.value("facts", node)[state.roles(node).indexOf("leader")][0].join(" ")})`;
  if (leaders.length > 1) warnings.push(`${leaders.map(named).join(" and ")} each believe that they lead`);
  for (const node of run.nodes.filter((name) => state.roles(name).length > 0)) {
    for (const [name, end, length] of state.value("timers", node, []).flat()) {
      if (end - state.step.time <= length || state.value("clock", node, 0) === 0) continue;
      warnings.push(
        `The ${name} of ${node} should last ${lengthText(length)}, but its wrong clock shows ${leftText(end, state.step.time)}`,
      );
    }
  }
  const answer = state.step.events.find((event) => event.what === "completed" && event.of.offending);
  if (answer && answer.node && answer.of.step > 0 && run.nodes.length > 1) {
    /** @param {RunEvent} event */
    const hears = (event) =>
      event.what === "arrived" && event.of.to === answer.node && event.of.from !== answer.of.client;
    const heard = run.find(answer.step + 1, -1, (step) => step.events.some(hears));
    if (heard && heard.number < answer.of.step) {
      warnings.push(
        `${answer.node} answered on its own, ${lengthText(answer.time - heard.time)} after it last heard from another node`,
      );
    }
  }
  return warnings;
}

/** What an offending answer contradicts. */
/** @param {Run} run @param {State} state */
function contextOf(run, state) {
  const answer = state.step.events.find((event) => event.what === "completed" && event.of.offending);
  if (!answer) return [];
  /** @param {RunEvent} event */
  const isOver = (event) => event.end && event.end.outcome === "ok" && event.end.step < answer.of.step;
  const earlier = run.held.filter((event) => event.what === "invoked" && event.marked && isOver(event)).pop();
  return earlier && earlier.end && !earlier.end.remark
    ? [`Before it began, ${operationText(earlier)} had succeeded at ${momentText(earlier.end.time)}`]
    : [];
}

/** `title` is the most notable thing in the step. Without a state there are no warnings. */
/** @param {Run} run @param {Step} step @param {State} [state] */
function narrate(run, step, state) {
  const warnings = state ? warningsOf(run, state) : [];
  if (step.number === 0 && !step.moment) {
    return {
      title: run.droppedUntil === null ? "The run begins" : "This part of the run begins",
      details: [],
      warnings,
    };
  }
  /** @param {RunEvent} event */
  const rank = (event) => (Run.isFault(event) ? 0 : event.what === "role" || event.claim ? 1 : 2);
  const told = [...step.events]
    .sort((a, b) => rank(a) - rank(b))
    .map((event) => sentenceOf[event.what] && /** @type {Sentence<RunEvent>} */ (sentenceOf[event.what])(event, state));
  const lie = step.events.find((event) => event.contradicts);
  const sentences = [lie && `${lie.from} sends ${lie.label}, which conflicts with ${lie.contradicts}`, ...told]
    .concat(expirySentences(step), messageSentences(step), changeSentences(step), state ? contextOf(run, state) : [])
    .filter(Boolean);
  const otherwise = step.violation
    ? "the run fails here"
    : step.fault
      ? "The cut links change"
      : `${step.actor} updates its state`;
  return {
    title: (step.violation ? "Violation: " : "") + (sentences[0] || otherwise),
    details: /** @type {string[]} */ (sentences.slice(1)),
    warnings,
  };
}
