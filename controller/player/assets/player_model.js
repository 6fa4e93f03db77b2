"use strict";
// A recording (recording.h) as numbered steps, and what holds after each. Times are in nanoseconds.
// A step is one cause, such as a message that arrives, with its immediate effects. Step 0 is the window's start.
/* exported Run */

/** Numbers become text first, because JavaScript would round long ones. */
/** @param {string} json @returns {Record<string, unknown> | null | undefined} */
function bodyOf(json) {
  const quoted = json.replace(/"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g, (token) =>
    token[0] === '"' ? token : `"${token}"`,
  );
  try {
    return JSON.parse(quoted).body;
  } catch (error) {
    return null; // It was cut short.
  }
}

class Run {
  /** @param {Recording} raw */
  constructor(raw) {
    Object.assign(this, raw);
    /** @type {RunEvent[]} */
    this.held = []; // the events that open a slot; each holds from `step` until before `until`
    /** @type {Map<string | undefined, RunEvent>} */
    this.slots = new Map();
    /** @type {Map<string, string>} */
    this.lastBodies = new Map();
    /** @type {Map<string, string>} */
    this.ledTerms = new Map(); // by Maelstrom node: the term of its last append_entries
    /** @type {Set<string>} */
    this.services = new Set();
    /** @type {Set<string>} */
    this.speakers = new Set(); // the clients of built-in nodes whose requests are messages, as those of a lock are
    const start = raw.events.length ? raw.events[0].time : raw.droppedUntil || 0;
    this.steps = [/** @type {Step} */ ({ time: start, events: /** @type {RunEvent[]} */ ([]) })];
    for (const event of raw.earlier.sort((a, b) => a.time - b.time)) this.hold(event);
    this.insertViolation();
    for (const event of raw.events) this.take(event);
    this.last = this.steps.length - 1;
    this.classify();
  }

  insertViolation() {
    const time = this.violationTime;
    if (time === null || (this.droppedUntil !== null && time < this.steps[0].time)) return;
    const earlier = this.events.filter((event) => event.time <= time);
    const last = earlier[earlier.length - 1];
    if (this.endsEarly && earlier.length === this.events.length && (!last || last.time < time)) return;
    const marked = new Set([...this.earlier, ...earlier].filter((event) => event.marked).map((event) => event.opens));
    const answer = earlier.findLastIndex((event) => event.time === time && marked.has(event.closes));
    const violation = /** @type {RunEvent} */ ({ time, what: "violation" });
    this.events.splice(answer < 0 ? earlier.length : answer + 1, 0, violation);
  }

  /** @param {RunEvent} event */
  take(event) {
    if (event.closes) {
      event.of = /** @type {RunEvent} */ (this.slots.get(event.closes));
      if (!event.of) return; // the second copy of a message from before the window
    }
    if (this.beginsStep(event)) {
      const step = { time: event.time, events: /** @type {RunEvent[]} */ ([]), actor: Run.actorOf(event) };
      this.steps.push(/** @type {Step} */ (step));
    }
    event.step = this.steps.length - 1;
    this.steps[event.step].events.push(event);
    if (event.opens) this.hold(event);
    if (!event.of) return;
    event.of.until = event.step;
    event.of.end = event;
    if (event.node) event.of.node = event.of.node || event.node;
  }

  /** @param {RunEvent} event */
  static actorOf(event) {
    return event.node || event.from || event.client || (event.of && (event.of.to || event.of.node || event.of.client));
  }

  /** @param {RunEvent} event */
  beginsStep(event) {
    const number = this.steps.length - 1;
    const step = this.steps[number];
    if (event.time !== step.time || this.stepsByInstants) return event.time !== step.time;
    const ofFault = step.events.some(Run.isFault);
    if (Run.isFault(event) || event.what === "invoked") return !ofFault;
    if (event.what === "lost") return number === 0 || (event.of.step !== number && !ofFault);
    if (event.what === "life") return step.events.some((other) => other.opens === event.opens);
    if (["sent", "log", "note"].includes(event.what)) return !ofFault && Run.actorOf(event) !== step.actor;
    return event.what === "arrived" || event.what === "completed";
  }

  /** @param {RunEvent} event */
  static isFault(event) {
    return event.what === "fault" || event.what === "healed";
  }

  /** @param {RunEvent} event */
  hold(event) {
    Object.assign(event, { step: this.steps.length - 1, until: Infinity, before: this.slots.get(event.opens) });
    if (event.before) event.before.until = event.step;
    this.slots.set(event.opens, event);
    this.held.push(event);
    if (event.json) this.readBody(event);
    else if (event.what === "sent" && !this.nodes.includes(event.from)) this.speakers.add(event.from);
  }

  /** Nobody says which messages of a user's nodes are heartbeats. Those that repeat the last of their type are. */
  /** @param {RunEvent} message */
  readBody(message) {
    const strangers = [message.from, message.to].filter((name) => !this.nodes.includes(name));
    for (const name of strangers) if (!/^c\d+$/.test(name)) this.services.add(name);
    const body = bodyOf(message.text);
    if (!body || typeof body.type !== "string") return;
    const members = Object.entries(body).filter(([name]) => !["type", "msg_id", "in_reply_to"].includes(name));
    members.sort(([a], [b]) => Number(b === "term") - Number(a === "term")); // A label is cut short.
    const words = members.map(([name, value]) => `${name}=${JSON.stringify(value).replace(/"/g, "")}`);
    message.label = [body.type, ...words].join(" ");
    const link = JSON.stringify([message.from, message.to, body.type]);
    message.heartbeat = strangers.length === 0 && this.lastBodies.get(link) === message.label;
    this.lastBodies.set(link, message.label);
    const role = this.slots.get(`role ${message.from}`); // A node that shows its role needs no guess.
    if (role && String(role.value)) return;
    if (!/^append[_-]?entries$/i.test(body.type) || typeof body.term !== "string") return;
    if (this.ledTerms.get(message.from) !== body.term) message.claim = body.term;
    this.ledTerms.set(message.from, body.term);
  }

  /** @param {RunEvent} [role] */
  static leads(role) {
    return role !== undefined && /** @type {EventOf<"role">} */ (role).value.includes("leader");
  }

  /** Finds the steps that the jumps go to, and those that only heartbeats fill. */
  classify() {
    let electing = false;
    /** @type {Set<string>} */
    const told = new Set();
    this.steps.forEach((step, number) => {
      /** @param {(event: RunEvent) => unknown} test */
      const has = (test) => step.events.some(test);
      const roles = /** @type {EventOf<"role">[]} */ (step.events.filter((event) => event.what === "role"));
      const standing = !electing && roles.some((role) => role.value.some((name) => name.endsWith("candidate")));
      const elected = roles.some((role) => Run.leads(role) && !Run.leads(role.before));
      electing = !elected && (electing || standing);
      step.number = number;
      step.fault = has((event) => Run.isFault(event) || event.what === "life" || event.what === "cuts");
      step.leader = roles.some((role) => Run.leads(role) !== Run.leads(role.before)) || has((event) => event.claim);
      step.violation = has((event) => event.what === "violation");
      const marked = has((event) => event.what !== "sent" && (event.of || event).marked);
      const lies = step.events.filter((event) => event.contradicts && !told.has(event.label));
      for (const lie of lies) told.add(lie.label);
      step.moment = step.fault || step.leader || step.violation || standing || marked || lies.length > 0;
      step.heartbeat =
        number > 0 && !step.moment && !has((event) => event.what !== "timers" && !(event.of || event).heartbeat);
    });
    this.violationStep = this.steps.find((step) => step.violation);
  }

  /** Where a step is on the timeline. Most steps of a schedule take no time, so there their numbers count. */
  /** @param {Step} step */
  placeOf(step, time = step.time) {
    return this.stepsByInstants ? step.number : time;
  }

  /** The last step at or before this time. */
  /** @param {number} time */
  stepAt(time) {
    const after = this.steps.findIndex((step) => step.time > time);
    return after < 0 ? this.last : Math.max(after - 1, 0);
  }

  /** The nearest step in this direction that passes the test; undefined if there is none. */
  /** @param {number} from @param {1 | -1} direction @param {(step: Step) => unknown} test */
  find(from, direction, test) {
    for (let number = from + direction; number >= 0 && number <= this.last; number += direction) {
      if (test(this.steps[number])) return this.steps[number];
    }
    return undefined;
  }

  /** What holds after this step. */
  /** @param {number} number @returns {State} */
  stateAt(number) {
    const held = this.held.filter((event) => event.step <= number && number < event.until);
    const bySlot = new Map(held.map((event) => [event.opens, event]));
    /** @type {State["value"]} */
    const value = (what, node, otherwise) =>
      /** @type {StateValues[typeof what]} */ ((bySlot.get(`${what} ${node}`) || { value: otherwise }).value);
    const cuts = new Set(value("cuts", "", []).map(String));
    return {
      step: this.steps[number],
      value,
      all: (what) => /** @type {EventOf<typeof what>[]} */ (held.filter((event) => event.what === what)),
      isCut: (from, to) => cuts.has(String([from, to])),
      life: (node) => value("life", node, "up"),
      roles: (node) => (value("life", node) === "down" ? [] : value("role", node, [])),
    };
  }
}
