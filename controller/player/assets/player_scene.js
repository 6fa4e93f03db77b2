"use strict";
// Draws a state of the run: the ring of nodes, a card for each node, and the lanes of the timeline.
/* global element, roundStep, tickText, Run, clip, lengthText, leftText, momentText, operationText, outcomeText */
/* exported Ring, nodeCards, timelineLanes, hideCrowdedTicks */

/** @param {string} name @param {Record<string, string | number>} attributes @param {Child[]} children */
function shape(name, attributes, ...children) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...children);
  return node;
}

/** The page's policy forbids the attribute `style`, but not the property. */
/** @param {HTMLElement | SVGElement} node @param {Partial<CSSStyleDeclaration>} style */
function styled(node, style) {
  Object.assign(node.style, style);
  return node;
}

/** @param {string} name @param {Child[]} children */
const span = (name, ...children) => element("span", { class: name }, ...children);
/** @param {number} share */
const percent = (share) => 100 * Math.min(Math.max(share, 0), 1) + "%";

/** @param {State} state @param {string} node */
function lookOf(state, node) {
  const roles = state.roles(node).join();
  if (state.life(node) !== "up") return state.life(node);
  if (/recovering|lost/.test(roles)) return "recovering";
  return /leader|proposer/.test(roles) ? "leader" : /candidate/.test(roles) ? "candidate" : "plain";
}

/** Which copies of a twin talk with this node, counted from 1. */
/** @param {State} state @param {string} twin @param {string} node */
function copiesHeard(state, twin, node) {
  if (state.roles(twin).length < 2) return [];
  return state
    .value("facts", twin, [])
    .flatMap((facts, copy) => ((new Map(facts).get("talks with") || "").split(" ").includes(node) ? [copy + 1] : []));
}

class Ring {
  /** @param {Run} run */
  constructor(run) {
    this.run = run;
    this.names = [...run.nodes, ...run.services];
    this.radius = Math.min(35, 300 / this.names.length);
    this.places = new Map(
      this.names.map((name, i) => {
        const angle = (2 * Math.PI * i) / this.names.length;
        return [name, { x: 140 * Math.sin(angle), y: -112 * Math.cos(angle) + 6 }];
      }),
    );
  }

  /** A client stands in the corner that is nearest to its node. One that talks to all nodes keeps one corner. */
  /** @param {string} name @param {string} other @returns {Place} */
  place(name, other) {
    const corner = [...this.run.speakers].indexOf(name);
    if (corner >= 0) return { x: corner % 2 ? 165 : -165, y: corner % 4 > 1 ? 170 : -176, client: true };
    const near = this.places.get(other) || { x: 0, y: 0 };
    return this.places.get(name) || { x: near.x > 1 ? 165 : -165, y: near.y > 6 ? 170 : -176, client: true };
  }

  /** A point between the rims of two nodes. Each direction keeps to its right. */
  /** @param {string} from @param {string} to @param {number} share */
  point(from, to, share, aside = 5) {
    const [a, b] = [this.place(from, to), this.place(to, from)];
    if (from === to) return { x: a.x + this.radius + 8, y: a.y - 12 + 24 * share, angle: 90 };
    const angle = Math.atan2(b.y - a.y, b.x - a.x);
    const [start, end] = [a, b].map((place) =>
      place.client ? Math.min(20 / Math.abs(Math.sin(angle)), 48) : this.radius + 3,
    );
    const along = start + share * (Math.hypot(b.x - a.x, b.y - a.y) - start - end);
    const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
    return { x: a.x + along * cos - aside * sin, y: a.y + along * sin + aside * cos, angle: (angle * 180) / Math.PI };
  }

  /** @param {string} from @param {string} to @param {string} look @param {number} share @param {number} [aside] */
  line(from, to, look, share, aside) {
    const [a, b] = [0, share].map((at) => this.point(from, to, at, aside));
    return shape("line", { x1: a.x, y1: a.y, x2: b.x, y2: b.y, class: look });
  }

  /** @param {Point} point @param {string} look @param {string} d */
  sign(point, look, d) {
    return shape("path", { d, class: look, transform: `translate(${point.x} ${point.y}) rotate(${point.angle})` });
  }

  /** @param {State} state */
  links(state) {
    const nodes = this.run.nodes;
    return nodes.flatMap((from, i) =>
      nodes.flatMap((to, j) => {
        const [cut, back] = [state.isCut(from, to), state.isCut(to, from)];
        if (!cut) return i < j || back ? [this.line(from, to, "wire", 1, 0)] : [];
        const parts = back
          ? [this.line(from, to, "cut", 0.5, 0)]
          : [this.line(from, to, "cut", 0.6), this.sign(this.point(from, to, 0.6), "cross", "M-6-5 0 0-6 5M3-7V7")];
        return [
          shape("g", { "data-cut": `${from}>${to}` }, shape("title", {}, `${from} cannot reach ${to}`), ...parts),
        ];
      }),
    );
  }

  /** On each link of a twin, the copies that talk over it. */
  /** @param {State} state */
  twinMarks(state) {
    return this.run.nodes.flatMap((twin) =>
      this.run.nodes.flatMap((node) => {
        const copies = copiesHeard(state, twin, node).join("+");
        const { x, y } = this.point(twin, node, 0.18, 0);
        return copies ? [shape("text", { x, y: y + 4, class: "label", "data-twin": `${twin}>${node}` }, copies)] : [];
      }),
    );
  }

  /** @param {State} state @param {string} name */
  node(state, name) {
    const { x, y } = /** @type {Place} */ (this.places.get(name));
    const roles = state.roles(name);
    const role = state.life(name) !== "up" ? state.life(name) : roles.length > 1 ? "twins" : roles[0];
    const words = this.radius > 28 && role;
    return shape(
      "g",
      { class: `disc ${lookOf(state, name)}`, transform: `translate(${x} ${y})` },
      shape("circle", { r: this.radius }),
      shape("text", { class: this.radius > 20 ? "name" : "", y: words ? -2 : 5 }, clip(name, 8)),
      shape("text", { y: 13 }, words || ""),
    );
  }

  /** @param {string} name @param {Place} place */
  client(name, { x, y }) {
    const box = shape("rect", { x: x - 38, y: y - 11, width: 76, height: 22, rx: 6, class: "client" });
    return shape("g", {}, box, shape("text", { x, y: y + 4 }, name));
  }

  /** A message that never arrives stops halfway. */
  /** @param {State} state @param {RunEvent} message @param {number} time */
  dot(state, message, time) {
    const end = message.end;
    const share = end ? Math.min((time - message.time) / Math.max(end.time - message.time, 1), 1) : 0.3;
    const reach = end && end.what === "arrived" && !state.isCut(message.from, message.to) ? 0.84 : 0.4;
    const point = this.point(message.from, message.to, 0.08 + share * reach);
    const look = message.contradicts ? "dot wrong" : message.heartbeat ? "dot heartbeat" : "dot";
    const dot = this.sign(point, look, "M9 0 2-5A5.4 5.4 0 1 0 2 5Z");
    dot.dataset.message = message.opens;
    dot.append(shape("title", {}, clip(message.label, 200)));
    return dot;
  }

  /** What the step itself does, as labelled arrows. */
  /** @param {Step} step */
  arrows(step) {
    /** @type {Label[]} */
    const labels = [];
    const arrows = step.events.flatMap((event) => {
      const source = event.of || event;
      /** @type {{ [K in Kind]?: () => Arrow }} */
      const ways = {
        sent: () => [source.from, source.to, source.label, 0.5],
        lost: () => [source.from, source.to, source.label, 0.5],
        arrived: () => [source.from, source.to, source.label, 1],
        invoked: () => [source.client, source.node, operationText(source), 1],
        completed: () => [
          event.node || source.node,
          source.client,
          `${operationText(source)} → ${outcomeText(event)}`,
          1,
        ],
      };
      const way = ways[event.what];
      if (!way) return [];
      const [from, to, text, share] = way();
      if (!from || !to) return [];
      const isWrong = event.what === "lost" || source.contradicts || (step.violation && event.of);
      const look = isWrong ? "arrow wrong" : "arrow";
      const client = [from, to].find((name) => !this.places.has(name));
      const corner = /** @type {Place} */ (client && this.place(client, client === from ? to : from));
      // The other corner may be taken too, so the label of a client with a corner of its own goes beside that row.
      const aside = this.run.speakers.has(client ?? "") ? { x: 203, y: corner.y < 0 ? 26 : -18 } : { x: 120, y: 2 };
      const at = client ? { x: Math.sign(corner.x) * aside.x, y: corner.y + aside.y } : this.point(from, to, 0.5, 14);
      if (!labels.some((other) => other.text === text || Math.abs(other.y - at.y) < 15)) {
        labels.push({ ...at, text, look, anchor: !client ? "middle" : at.x < 0 ? "start" : "end" });
      }
      const head = event.what === "lost" ? "M-6-6 6 6M-6 6 6-6" : "M-8-5 0 0-8 5";
      const parts = [this.line(from, to, look, share), this.sign(this.point(from, to, share), look, head)];
      if (!client) return parts;
      return [...parts, this.client(client, corner)];
    });
    /** @param {Label} label */
    const label = ({ x, y, text, look, anchor }) =>
      styled(shape("text", { x, y, class: `label ${look}` }, clip(text, anchor === "middle" ? 26 : 42)), {
        textAnchor: anchor,
      });
    return [...arrows, ...labels.map(label)];
  }

  /** @param {State} state @param {RunEvent[]} flights @param {number} time */
  draw(state, flights, time) {
    const dotsMax = 300;
    const active = [...state.all("invoked").map(({ client }) => client), ...flights.flatMap(({ from, to }) => [from, to])];
    const speakers = [...new Set(active)].filter((name) => this.run.speakers.has(name));
    return [
      ...this.links(state),
      ...this.twinMarks(state),
      ...this.names.map((name) => this.node(state, name)),
      ...speakers.map((name) => this.client(name, this.place(name, ""))),
      ...flights.slice(-dotsMax).map((message) => this.dot(state, message, time)),
      ...this.arrows(state.step),
    ];
  }
}

/** @param {Run} run @param {State} state @param {string} node */
function troublesOf(run, state, node) {
  const others = run.nodes.filter((other) => other !== node);
  const unreached = others.filter((other) => state.isCut(node, other));
  const alone = unreached.length === others.length && others.every((other) => state.isCut(other, node));
  const clock = state.value("clock", node, 0);
  return [
    unreached.length > 0 && (alone ? "cut off from all nodes" : clip(`cannot reach ${unreached.join(" ")}`, 40)),
    ...others.map((twin) => {
      const copies = copiesHeard(state, twin, node);
      return copies.length > 0 && `hears twin ${copies.join(" and ")} of ${twin}`;
    }),
    clock !== 0 && `wall clock ${lengthText(Math.abs(clock))} ${clock < 0 ? "behind" : "ahead"}`,
  ].filter(Boolean);
}

/** @param {State} state @param {PairsName} what @param {string} node @param {number} copy */
function pairsOf(state, what, node, copy) {
  const change = /** @type {Change<typeof what> | undefined} */ (
    state.step.events.find((event) => event.what === what && event.node === node && state.step.number > 0)
  );
  const before = change && (change.before || what !== "values") && new Map(change.before?.value[copy]);
  return (state.value(what, node, [])[copy] || []).map(([name, value]) => {
    const look = `of-${what}` + (before && before.get(name) !== value ? " changed" : "");
    return element(
      "span",
      { class: look, "data-name": name },
      what === "values" ? `key ${name} = ` : `${name} `,
      element("b", {}, value),
    );
  });
}

/** @param {Timer} timer @param {number} time */
function timerOf([name, end, length, note], time) {
  const bar = span("bar", styled(span(""), { width: percent((end - time) / length) }));
  const look = "timer" + (end - time > length ? " overlong" : "") + (note ? " noted" : "");
  const left = element("b", {}, leftText(end, time));
  return element(
    "span",
    { class: look, "data-name": name },
    name,
    bar,
    left,
    note ? ` (a full one has ${lengthText(length)}). ${note}` : "",
  );
}

/** @param {Entry} entry @param {number} focus */
function entryOf([index, term, text, committed], focus) {
  const title = `Entry ${index} of term ${term}, ${committed ? "committed" : "not committed"}: ${text}`;
  const look = `entry term-${term % 5}` + (committed ? " committed" : "") + (index === focus ? " focus" : "");
  return element("span", { class: look, title }, element("small", {}, `#${index} term ${term}`), text);
}

/** @param {State} state @param {string} node */
function differenceOf(state, node) {
  const own = state.all("difference").find((event) => event.node === node)?.value;
  if (!own) return [];
  const parts = own.parts.map(([key, part]) => span("", `key ${key}: `, element("b", {}, part)));
  const then = own.time === state.step.time ? [] : [span("", `at ${momentText(own.time)}:`)];
  return [...then, ...(parts.length > 0 ? parts : [span("", "it lacks what the other node has")])];
}

/** The state of a built-in node, or of one of its twins. */
/** @param {State} state @param {string} node @param {number} copy @param {number} time */
function coreRows(state, node, copy, time) {
  /** @type {<K extends "timers" | "entries">(what: K) => CoreValues[K][number]} */
  const part = (what) => state.value(what, node, [])[copy] || [];
  /** @param {string} name @param {Child[]} items */
  const row = (name, items, heading = name) =>
    items.length ? element("div", { class: `row ${name}` }, span("heading", heading), ...items) : "";
  const roles = state.roles(node);
  const twin = roles.length > 1 ? element("b", { class: "twin" }, `twin ${copy + 1}: ${roles[copy]}`) : "";
  return [
    element(
      "div",
      { class: "row" },
      twin,
      ...pairsOf(state, "facts", node, copy),
      ...part("timers").map((timer) => timerOf(timer, time)),
    ),
    row("log", part("entries").map((entry) => entryOf(entry, state.value("focus", "", 0)))),
    row("data", pairsOf(state, "values", node, copy)),
    row("difference", differenceOf(state, node), "differs"),
    row("disk", pairsOf(state, "disk", node, copy)),
    row("unsynced", pairsOf(state, "unsynced", node, copy), "not synced"),
    row("forgotten", pairsOf(state, "forgotten", node, copy), "lost in its last crash"),
  ];
}

/** @param {Run} run @param {State} state @param {number} time */
function nodeCards(run, state, time) {
  const logs = state.all("log").sort((a, b) => a.number - b.number);
  return run.nodes.map((node) => {
    const roles = state.roles(node);
    const status = [roles.length > 1 ? "twins" : roles[0], state.life(node) !== "up" && state.life(node)].filter(
      Boolean,
    );
    const rows = roles.flatMap((role, copy) => coreRows(state, node, copy, time));
    for (const line of logs.filter((event) => event.node === node)) {
      rows.push(
        element(
          "div",
          { class: state.step.events.includes(line) ? "line changed" : "line", title: line.text },
          line.text,
        ),
      );
    }
    if (rows.length === 0 && state.life(node) !== "down")
      rows.push(span("help", "Lines on standard error appear here."));
    const troubles = troublesOf(run, state, node).map((text) => span("trouble", /** @type {string} */ (text)));
    return element(
      "div",
      { class: `card ${lookOf(state, node)}` + (state.step.actor === node ? " acts" : ""), "data-node": node },
      element("div", {}, span("name", node), " ", span("role", status.join(", ")), ...troubles),
      element("div", {}, ...rows),
    );
  });
}

/** Faults and leaders as bands, above the axis. */
/** @param {Run} run */
function timelineLanes(run) {
  const [from, to] = [run.placeOf(run.steps[0]), run.placeOf(run.steps[run.last])];
  /** @param {number} place */
  const share = (place) => (place - from) / Math.max(to - from, 1);
  /** @param {number} place @param {HTMLElement} node */
  const at = (place, node) => styled(node, { left: percent(share(place)) });
  /** @type {Lane[]} */
  const lanes = [];
  for (const event of run.held.filter((held) => held.what === "fault" || (held.what === "role" && Run.leads(held)))) {
    // A leader that dies keeps its last role until it starts again.
    /** @param {Step} step */
    const dies = (step) =>
      step.events.some((other) => other.node === event.node && other.what === "life" && other.value === "down");
    const death = event.node && run.find(event.step, 1, (step) => step.number >= event.until || dies(step));
    if (event.node && event.step === 0 && run.stateAt(0).life(event.node) === "down") continue;
    const [start, end] = [run.steps[event.step], death || run.steps[Math.min(event.until, run.last)]].map((step) =>
      run.placeOf(step),
    );
    let lane = lanes.find((other) => other.what === event.what && other.end <= start);
    if (!lane) lanes.push((lane = { what: event.what, node: element("div"), end }));
    lane.end = end;
    const band = span(`band of-${event.what}`, event.text || `${event.node} leads`);
    lane.node.append(styled(at(start, band), { width: percent(share(end) - share(start)) }));
  }
  const axis = element("div", { class: "axis" });
  const unit = run.stepsByInstants ? 1 : 1e9;
  const gap = roundStep(Math.max(to - from, run.stepsByInstants ? 8 : 1e6) / unit, 8);
  for (let i = Math.ceil(from / unit / gap); i * gap * unit <= to; i++)
    axis.append(at(i * gap * unit, span("tick", run.stepsByInstants ? `step ${i * gap}` : tickText(i * gap, gap))));
  const place = run.violationStep && run.placeOf(run.violationStep);
  const flag = place === undefined ? "" : at(place, span(share(place) < 0.2 ? "flag early" : "flag", "violation"));
  return [...lanes.sort((a, b) => a.what.localeCompare(b.what)).map((lane) => lane.node), axis, flag];
}

/** Hides the text of each tick that would overprint the label of the violation, or the tick before it. */
/** @param {HTMLElement} lanes */
function hideCrowdedTicks(lanes) {
  const taken = Array.from(lanes.querySelectorAll(".flag"), (flag) => flag.getBoundingClientRect());
  for (const tick of Array.from(lanes.querySelectorAll(".tick"))) {
    const box = tick.getBoundingClientRect();
    const isCrowded = taken.some((other) => other.left < box.right + 2 && box.left < other.right + 2);
    tick.classList.toggle("crowded", isCrowded);
    if (!isCrowded) taken.push(box);
  }
}
