"use strict";
// Which operations are shown: those of some outcomes, of one key, node or process. And the same as a table, page by
// page, since a picture of a million operations has no room for words.

/** The operations that pass the filters, in order of time and lane by lane. Nothing here is as slow as the history is long,
 *  but a change of the filters. */
class Selection {
  constructor() {
    this.outcomes = [true, true, true];
    this.key = "";
    this.process = "";
    this.node = 0;
    this.update();
  }

  update() {
    const key = this.key === "" ? -1 : data.texts.indexOf(this.key);
    const unknownKey = this.key !== "" && key < 0;
    const process = this.process === "" ? -1 : Number(this.process);
    const all = new Uint32Array(data.count);
    let count = 0;
    for (let i = 0; i < data.count && !unknownKey; i++) {
      if (!this.outcomes[data.outcome[i]] || (key >= 0 && data.key[i] !== key)) continue;
      if (this.process !== "" && data.process[i] !== process) continue;
      if (this.node !== 0 && data.node[i] !== this.node) continue;
      all[count++] = i;
    }
    this.all = all.subarray(0, count);
    this.sortByLane();
  }

  sortByLane() {
    this.begin = new Uint32Array(data.lanes + 1);
    for (const i of this.all) this.begin[data.lane[i] + 1]++;
    for (let lane = 0; lane < data.lanes; lane++) this.begin[lane + 1] += this.begin[lane];
    const next = this.begin.slice();
    this.byLane = new Uint32Array(this.all.length);
    for (const i of this.all) this.byLane[next[data.lane[i]]++] = i;
  }

  /** Where the first operation of a lane stands in `byLane` that ends after `time`: they follow one another. */
  firstOfLane(lane, time, from = this.begin[lane]) {
    return firstWhere(from, this.begin[lane + 1], (at) => data.end(this.byLane[at]) > time);
  }

  /** Where the first operation stands in `all` that begins at `time` or later. */
  firstFrom(time) {
    return firstWhere(0, this.all.length, (at) => data.start(this.all[at]) >= time);
  }
}

/** The key of an operation; empty for those that have none, as transactions. */
function keyText(i) {
  const text = data.texts[data.key[i]];
  return text === "nil" ? "" : text;
}

/** The first number from `low` on, below `high`, for which `holds` does; it holds for all after it. */
function firstWhere(low, high, holds) {
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The operations that begin in the time that the timeline shows, as a table. */
class OperationTable {
  constructor(selection, choose) {
    this.selection = selection;
    this.choose = choose;
    this.size = 50;
    this.page = 0;
    const turn = (by) => () => { this.page += by; this.draw(); };
    this.back = element("button", { type: "button", onclick: turn(-1) }, "← earlier");
    this.forth = element("button", { type: "button", onclick: turn(1) }, "later →");
    this.place = element("span", { role: "status", "data-testid": "operations-place" });
    this.rows = element("tbody");
    this.headings = ["Start", "Duration", "Process", "Node", "Key", "Operation", "Outcome"];
    this.box = element("details", { id: "operations", ontoggle: () => this.draw() },
      element("summary", {}, "Show the visible operations as a table"),
      element("div", { class: "controls" }, this.back, this.forth, this.place),
      element("table", { class: "cards operations" },
        element("thead", {}, element("tr", {}, ...this.headings.map((name) => element("th", { scope: "col" }, name)))), this.rows));
    this.box.open = location.hash === "#operations";
  }

  show(from, to, keepsPage = false) {
    if (!keepsPage && (from !== this.from || to !== this.to)) this.page = 0;
    this.from = from;
    this.to = to;
    this.draw();
  }

  draw() {
    if (!this.box.open) return;
    const { all } = this.selection;
    const first = this.selection.firstFrom(this.from);
    const count = firstWhere(first, all.length, (at) => data.start(all[at]) > this.to) - first;
    const pages = Math.max(1, Math.ceil(count / this.size));
    this.page = Math.min(Math.max(0, this.page), pages - 1);
    const begin = first + this.page * this.size;
    const shown = all.subarray(begin, Math.min(begin + this.size, first + count));
    this.back.disabled = this.page === 0;
    this.forth.disabled = this.page === pages - 1;
    const number = (n) => n.toLocaleString("en");
    const none = all.length < data.count ? "No operation in the visible range passes the filters." : "No operation starts in the visible range.";
    this.place.textContent = count === 0 ? none
      : `${number(begin - first + 1)} to ${number(begin - first + shown.length)} of ${number(count)}`;
    this.rows.replaceChildren(...Array.from(shown, (i) => this.row(i)));
  }

  row(i) {
    const error = data.texts[data.error[i]];
    const cells = [
      element("button", { type: "button", class: "link", onclick: () => this.choose(i) }, data.start(i).toFixed(6) + " s"),
      data.answered(i) ? timeText(data.end(i) - data.start(i)) : "–", "p" + data.process[i], data.node[i] ? data.nodeName(data.node[i]) : "–",
      keyText(i) || "–", element("code", {}, data.texts[data.words[i]]), outcomeNames[data.outcome[i]] + (error ? ": " + error : "")];
    return element("tr", data.guilty[i] ? { class: "guilty" } : {},
      ...cells.map((cell, n) => element("td", { "data-label": this.headings[n] }, cell)));
  }
}

/** A field that takes one of many values. `values()` gives them, and the first few are its suggestions. */
function chooser(label, values, change) {
  const id = "choose-" + label.replaceAll(" ", "-");
  const field = element("input", { type: "search", placeholder: label, "aria-label": label, list: id, size: 11, onchange: () => change(field.value.trim()) });
  const suggestions = element("datalist", { id });
  const suggest = () => suggestions.replaceChildren(...values().slice(0, 500).map((value) => element("option", { value })));
  field.addEventListener("focus", suggest);
  return element("span", {}, field, suggestions);
}
