"use strict";
// Says which data differs at a violation: between the nodes, and between the operations that show it.
/* global momentText, operationText, outcomeText */
/* exported evidenceOf */

/** "1 on n1 n2, but 2 on n3". A node for which `read` gives nothing is left out. */
/** @param {Run} run @param {State} state @param {(node: string) => string | undefined} read */
function spreadOf(run, state, read) {
  /** @type {Map<string, string[]>} */
  const holders = new Map();
  for (const node of run.nodes.filter((name) => state.roles(name).length === 1)) {
    const value = read(node);
    if (value !== undefined) holders.set(value, [...(holders.get(value) || []), node]);
  }
  const copies = [...holders].map(([value, nodes]) => `${value} on ${nodes.join(" ")}`);
  return { differs: copies.length > 1, text: copies.join(copies.length > 2 ? "; " : ", but ") };
}

/** What two replicas with the same updates disagree on. */
/** @param {State} state */
function divergenceSentences(state) {
  const sides = state.all("difference");
  const keys = [...new Set(sides.flatMap(({ value }) => value.parts.map(([key]) => key)))];
  const sentences = keys.map((key) => {
    const told = sides.map(({ node, value }) => {
      const parts = value.parts.filter(([name]) => name === key).map(([, part]) => part);
      const who = value.time === state.step.time ? `${node} has` : `at ${momentText(value.time)}, ${node} had`;
      return parts.length > 0 ? `${who} ${parts.join(" and ")}` : `${who} nothing of that`;
    });
    // The side that lacks something comes second.
    const lacks = (/** @type {string} */ text) => Number(text.endsWith("nothing of that"));
    return `Key ${key} differs: ${told.sort((a, b) => lacks(a) - lacks(b)).join(", but ")}`;
  });
  const more = sides.reduce((sum, { value }) => sum + value.count - value.parts.length, 0);
  return more > 0 ? [...sentences, `Differences that are not listed: ${more}`] : sentences;
}

/** @param {Run} run @param {State} state */
function entrySentences(run, state) {
  const index = state.value("focus", "", 0);
  const { text } = spreadOf(run, state, (node) => {
    const entry = state.value("entries", node, [[]])[0].find(([number]) => number === index);
    return entry && `${entry[2]} (term ${entry[1]}${entry[3] ? ", committed" : ""})`;
  });
  return text ? [`Entry ${index} is ${text}`] : [];
}

/** The operations of the violation, where their answers have tokens or timestamps. */
/** @param {Run} run @param {State} state */
function operationSentences(run, state) {
  const answers = run.held.flatMap((event) =>
    event.what === "invoked" && event.marked && event.end && event.end.step <= state.step.number ? [event.end] : [],
  );
  if (!answers.some((answer) => answer.remark)) return [];
  /** @param {RunEvent} answer */
  const sentence = (answer) =>
    `At ${momentText(answer.time)}, ${answer.of.client}${answer.node && " at " + answer.node}: ` +
    `${operationText(answer.of)} → ${outcomeText(answer)}`;
  return answers.sort((a, b) => a.step - b.step).map(sentence);
}

/** The keys of the offending operation, the locks that servers have granted, and the offsets of the clocks. */
/** @param {Run} run @param {State} state */
function stateSentences(run, state) {
  const key = run.held.find((event) => event.offending)?.key;
  /** @param {"facts" | "values"} what @param {string} name */
  const spread = (what, name) => spreadOf(run, state, (node) => new Map(state.value(what, node, [])[0]).get(name));
  const isOfLocks = run.speakers.size > 0;
  const sentences = (isOfLocks ? [`data/${key}`, `fence/${key}`] : [key ?? ""]).flatMap((name) => {
    const { differs, text } = spread("values", name);
    return text && (differs || isOfLocks) ? [`By now, key ${name} is ${text}`] : [];
  });
  if (isOfLocks) {
    /** @param {string} node */
    const grants = (node) => state.value("timers", node, [[]])[0].filter(([, end]) => end > state.step.time);
    const { text } = spreadOf(run, state, (node) => grants(node).map(([name]) => name).join(" and ") || undefined);
    sentences.push(text ? `The grants are ${text}` : "No server has a grant");
  }
  const offsets = spread("facts", "clock offset");
  const hasTimestamps = run.held.some((event) => event.marked && event.end?.remark);
  return offsets.text && hasTimestamps ? [...sentences, `The clock offsets are ${offsets.text}`] : sentences;
}

/** Requires: the step of `state` is the violation. */
/** @param {Run} run @param {State} state */
function evidenceOf(run, state) {
  return [
    ...divergenceSentences(state),
    ...entrySentences(run, state),
    ...operationSentences(run, state),
    ...stateSentences(run, state),
  ];
}
