"use strict";
// The nodes' logs on the time axis of the history, and the lines around one operation as a table.
/* global element, inflate */
/* exported readLogs, LogTable */

/** Ordeal sees a line at most this many seconds after it was written. */
const logDelay = 0.5;

/**
 * The time that a line gives itself, in seconds of the history. It counts only if it fits the time at which the
 * line was seen, because a node's clock may be skewed on purpose, or in another zone.
 * @param {string} text @param {number | null} seen @param {number | null} zeroMs @param {number} end
 */
function ownTimeOf(text, seen, zeroMs, end) {
  const found = /(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)[.,](\d{3})/.exec(text);
  if (!found || zeroMs === null) return undefined;
  const [, year, month, day, clock, ms] = found;
  const time = (Date.parse(`${year}-${month}-${day}T${clock}.${ms}Z`) - zeroMs) / 1000;
  const [from, to] = seen === null ? [end - logDelay, end + 20] : [seen - logDelay, seen + 0.002];
  return time >= from && time <= to ? time : undefined;
}

/** @param {string | null} packed @param {number} end the length of the history @returns {Promise<Logs>} */
async function readLogs(packed, end) {
  if (packed === null) return { zeroMs: null, lines: [] };
  /** @type {PackedLogs} */
  const raw = JSON.parse(new TextDecoder().decode(await inflate(packed)));
  /** @type {LogLine[]} */
  const lines = [];
  for (const { node, file, lines: packedLines } of raw.files) {
    const first = lines.length;
    packedLines.forEach(([number, seenMs, text], place) => {
      const seen = seenMs === null ? null : seenMs / 1000;
      const own = ownTimeOf(text, seen, raw.zero_ms, end);
      const skipped = number - 1 - (place === 0 ? 0 : packedLines[place - 1][0]);
      const bound = own !== undefined ? "" : seen === null ? "after " : "by ";
      lines.push({ node, file, number, text, skipped, bound, time: own ?? seen ?? end });
    });
    // No line was written later than the next one.
    for (let i = lines.length - 2; i >= first; i--) lines[i].time = Math.min(lines[i].time, lines[i + 1].time);
  }
  return { zeroMs: raw.zero_ms, lines: lines.sort((a, b) => a.time - b.time) };
}

class LogTable {
  /** @param {Logs} logs @param {(node: number) => string} nodeName */
  constructor(logs, nodeName) {
    this.logs = logs;
    this.nodeName = nodeName;
    /** @type {LogSubject | undefined} */
    this.subject = undefined;
    this.reach = 0; // how many lines are shown on each side
    const nodes = [...new Set(logs.lines.map((line) => line.node))].sort((a, b) => a - b);
    const options = nodes.map((node) => element("option", { value: String(node) }, `log of ${nodeName(node)}`));
    const choice = { id: "log-node", "aria-label": "Whose log to show", onchange: () => this.draw() };
    this.node = /** @type {HTMLSelectElement} */ (
      element("select", choice, element("option", { value: "" }, "logs of all nodes"), ...options)
    );
    const more = () => {
      this.reach *= 3;
      this.draw();
    };
    this.wallTime = element("small");
    this.rows = element("tbody");
    this.frame = element("div", { class: "tall", tabindex: "0" }, element("table", { class: "log-lines" }, this.rows));
    const button = element("button", { type: "button", onclick: more }, "More lines");
    const controls = element("div", { class: "controls" }, this.node, button, this.wallTime);
    this.box = element("div", { id: "logs", hidden: "" }, controls, this.frame);
  }

  /** @param {LogSubject} [subject] without one, the table is hidden */
  show(subject) {
    this.subject = subject;
    this.reach = 8;
    this.box.hidden = !subject || this.logs.lines.length === 0;
    this.draw();
  }

  /** The nearest lines. The node that answered gets its own, however much the others have written. */
  /** @param {LogSubject} subject */
  linesAround({ from, to, node }) {
    const all = this.logs.lines.filter((line) => this.node.value === "" || line.node === Number(this.node.value));
    /** @param {LogLine[]} lines @param {number} count */
    const nearest = (lines, count) => {
      const during = lines.filter((line) => line.time >= from && line.time <= to);
      return [
        ...lines.filter((line) => line.time < from).slice(-count),
        ...during.slice(0, 4 * count),
        ...during.slice(-count),
        ...lines.filter((line) => line.time > to).slice(0, count),
      ];
    };
    const own = all.filter((line) => line.node === node);
    const chosen = new Set([...nearest(all, this.reach), ...nearest(own, Math.ceil(this.reach / 3))]);
    return all.filter((line) => chosen.has(line));
  }

  draw() {
    const subject = this.subject;
    if (!subject || this.box.hidden) return;
    /** @param {number} time @param {string} bound @param {string} look @param {string} who @param {(Node | string)[]} what */
    const row = (time, bound, look, who, ...what) => {
      const cells = [[`${bound}${time.toFixed(3)} s`], [who], what].map((parts) => element("td", {}, ...parts));
      return { time, node: element("tr", { class: look }, ...cells) };
    };
    const lines = this.linesAround(subject).map(({ time, bound, node, file, number, skipped, text }) => {
      const place = `${file}:${number}` + (skipped > 0 ? `, after ${skipped} lines that this report lacks` : "");
      const look = node === subject.node ? "line own" : "line";
      return row(time, bound, look, this.nodeName(node), element("code", {}, text), " ", element("small", {}, place));
    });
    const own = subject.events.map(({ time, who, text }) => row(time, "", "operation", who, text));
    const times = [...lines, ...own].map(({ time }) => time);
    const [first, last] = [Math.min(...times), Math.max(...times)];
    const faults = subject.faults.filter(({ time }) => time >= first && time <= last);
    const rows = [...faults.map(({ time, who, text }) => row(time, "", "fault", who, text)), ...lines, ...own];
    this.rows.replaceChildren(...rows.sort((a, b) => a.time - b.time).map(({ node }) => node));
    const zero = this.logs.zeroMs;
    this.wallTime.textContent =
      zero === null ? "" : `The operation began at ${new Date(zero + subject.from * 1000).toISOString()}.`;
    const middle = own[own.length - 1].node.getBoundingClientRect().top - this.frame.getBoundingClientRect().top;
    this.frame.scrollTop += middle - this.frame.clientHeight / 2;
  }
}
