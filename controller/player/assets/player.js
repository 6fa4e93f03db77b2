"use strict";
// The player's controls: buttons, keys, links and playing.
/* global Branches, inflate, element, Run, Ring, nodeCards, timelineLanes, span, narrate, clip, momentText, lengthText, operationText */
/* global evidenceOf, hideCrowdedTicks, unlinkFilesIfAlone */

/** @type {<Id extends keyof Elements>(id: Id) => Elements[Id]} */
const byId = (id) => document.getElementById(id);
/** @type {Record<string, Jump>} */
const jumpKeys = { k: "moment", f: "fault", l: "leader" };

class Player {
  /** @param {Run} run */
  constructor(run) {
    this.run = run;
    this.ring = new Ring(run);
    this.state = run.stateAt(0);
    this.frame = null; // of the animation, while it plays
    this.moments = run.steps.filter((step) => step.moment);
    this.branches = run.branching && new Branches(run, run.branching);
    this.drawFrame();
    this.bind();
    this.followLink();
  }

  /** What no step changes. */
  drawFrame() {
    const run = this.run;
    const [from, to] = [run.steps[0].time, run.steps[run.last].time];
    const verdict = run.verdict || (run.violation ? "invalid" : "");
    const notes =
      run.violationTime !== null && !run.violationStep
        ? [...run.notes, `The violation at ${momentText(run.violationTime)} is outside this part of the run.`]
        : run.notes;
    const header = document.querySelector("header");
    if (verdict) header.append(span(`tag ${verdict}`, verdict));
    header.append(...notes.map((note) => span("note", note)));
    for (const [title, text] of run.folded)
      header.append(element("details", { class: "note" }, element("summary", {}, title), text));
    if (run.verdict) header.append(element("a", { href: "./report.html" }, "Report"));
    byId("caption").textContent = run.violation;
    byId("extent").textContent =
      (run.droppedUntil === null && !run.endsEarly
        ? "This page holds the whole run."
        : `This page holds the part of the run from ${momentText(from)} to ${momentText(to)}.` +
          (run.verdict ? " For another part, run: ordeal player FOLDER --from SECONDS" : "")) +
      (run.overflowed ? " Too many messages were in flight at its start, so some are left out." : "");
    unlinkFilesIfAlone();
    byId("lanes").append(...timelineLanes(run));
    new ResizeObserver(() => hideCrowdedTicks(byId("lanes"))).observe(byId("lanes"));
    Object.assign(byId("scrub"), { min: run.placeOf(run.steps[0]), max: run.placeOf(run.steps[run.last]) });
    byId("follow").append(...run.nodes.map((node) => element("option", { value: node }, `only ${node}`)));
    byId("to-violation").disabled = !run.violationStep;
    for (const step of this.moments) {
      const link = element(
        "a",
        { href: `#step=${step.number}` },
        span("when", momentText(step.time)),
        narrate(run, step).title,
      );
      step.item = element(
        "li",
        { class: step.violation ? "wrong" : step.fault ? "of-fault" : step.leader ? "of-role" : "" },
        link,
      );
      byId("moments").append(step.item);
    }
  }

  bind() {
    /** @type {(id: keyof Elements, type: keyof HTMLElementEventMap, action: (event: Event) => void) => void} */
    const on = (id, type, action) => byId(id).addEventListener(type, action);
    on("back", "click", () => this.go(this.neighbour(-1)));
    on("forward", "click", () => this.go(this.neighbour(1)));
    on("play", "click", () => (this.frame === null ? this.play() : this.go(this.step)));
    on("to-violation", "click", () => this.go(this.run.violationStep));
    for (const kind of Object.values(jumpKeys)) {
      on(`previous-${kind}`, "click", () => this.go(this.target(kind, -1)));
      on(`next-${kind}`, "click", () => this.go(this.target(kind, 1)));
    }
    on("hide", "change", () => this.show(this.step, this.time));
    on("scrub", "input", () => {
      const place = Math.round(byId("scrub").valueAsNumber);
      return this.run.stepsByInstants ? this.go(this.run.steps[place]) : this.goToTime(place);
    });
    on("stage", "click", ({ target }) =>
      this.open(this.run.slots.get(/** @type {HTMLElement} */ (target).dataset.message)),
    );
    window.addEventListener("hashchange", () => this.followLink());
    window.addEventListener("keydown", (event) => this.press(event));
    // Firefox presses a button when Space is released.
    window.addEventListener("keyup", (event) => {
      if (event.key === " " && !byId("message").open) event.preventDefault();
    });
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    if (event.ctrlKey || event.metaKey || event.altKey || byId("message").open) return;
    if (/** @type {HTMLElement} */ (event.target).matches("#branches :is(input, select)")) return;
    const key = event.key.toLowerCase();
    // Space plays also while a button has the focus, as it does after a click. Enter presses the button.
    if (key === " " && /** @type {HTMLElement} */ (event.target).matches("select")) return;
    /** @type {Record<string, ButtonId | "hide">} */
    const buttons = { arrowleft: "back", arrowright: "forward", " ": "play", v: "to-violation", h: "hide" };
    if (jumpKeys[key]) byId(`${event.shiftKey ? "previous" : "next"}-${jumpKeys[key]}`).click();
    else if (buttons[key]) byId(buttons[key]).click();
    else if (key === "home" || key === "end") this.go(this.run.steps[key === "home" ? 0 : this.run.last]);
    else if (key === "m") this.open(this.ownMessage());
    else return;
    event.preventDefault();
  }

  followLink() {
    const run = this.run;
    const [, name, number] = /^#(step|t)=(\d+(?:\.\d+)?)$/.exec(location.hash) || [];
    if (name === "t") return this.goToTime(Math.round(Number(number) * 1e9));
    if (name === "step") return this.go(run.steps[Math.min(Math.floor(Number(number)), run.last)]);
    if (location.hash !== "#violation" || run.violationTime === null) return this.go(run.steps[0]);
    return this.go(run.violationStep || run.steps[run.stepAt(run.violationTime)]);
  }

  /** @param {1 | -1} direction */
  neighbour(direction) {
    const [hide, node] = [byId("hide").checked, byId("follow").value];
    /** @param {Step} step */
    const wanted = (step) =>
      !(hide && step.heartbeat) && (!node || step.actor === node || step.fault || step.violation);
    return this.run.find(this.step.number, direction, wanted);
  }

  /** @param {Jump | "violation"} kind @param {1 | -1} direction */
  target(kind, direction) {
    const steps = this.moments.filter((step) => step[kind] && (step.number - this.step.number) * direction > 0);
    return direction > 0 ? steps[0] : steps.pop();
  }

  /** @param {number} time */
  goToTime(time) {
    const steps = this.run.steps;
    this.go(steps[this.run.stepAt(time)], Math.min(Math.max(time, steps[0].time), steps[this.run.last].time));
  }

  /** Pauses there. Without a step, it pauses where it is. */
  go(step = this.step, time = step.time) {
    cancelAnimationFrame(/** @type {number} */ (this.frame));
    this.frame = null;
    this.show(step, time);
    try {
      history.replaceState(null, "", time === step.time ? `#step=${step.number}` : `#t=${(time / 1e9).toFixed(9)}`);
    } catch (error) {
      // Ignored: browsers refuse it in a sandbox or if it comes too often. The page has the link too.
    }
  }

  play() {
    if (!this.neighbour(1)) this.show(this.run.steps[0], this.run.steps[0].time);
    /** @type {number | null} */
    let before = null;
    let progress = 0; // towards the next step
    /** @type {FrameRequestCallback} */
    const advance = (now) => {
      const [unit, speed] = byId("speed").value.split(" ");
      const passed = (Math.min(now - (before || now), 200) / 1000) * Number(speed);
      const next = this.neighbour(1);
      if (!next) return this.go();
      before = now;
      this.frame = requestAnimationFrame(advance);
      if (unit === "time") {
        const time = this.time + passed * 1e9;
        const violation = this.target("violation", 1);
        return violation && violation.time <= time
          ? this.go(violation)
          : this.show(this.run.steps[this.run.stepAt(time)], time);
      }
      progress += passed;
      // The state holds only until the very next step, which may be a hidden one.
      const length = this.run.steps[this.step.number + 1].time - this.step.time;
      if (progress < 1) return this.show(this.step, this.step.time + progress * length);
      progress = 0;
      return next.violation ? this.go(next) : this.show(next, next.time);
    };
    this.frame = requestAnimationFrame(advance);
    this.show(this.step, this.time);
  }

  /** @param {Step} step @param {number} time */
  show(step, time) {
    const moved = step !== this.step;
    if (moved) this.state = this.run.stateAt(step.number);
    Object.assign(this, { step, time });
    const hide = byId("hide").checked;
    const flights = this.state.all("sent").filter((message) => !(hide && message.heartbeat));
    const label = this.frame === null ? "Play" : "Pause";
    if (byId("play").textContent !== label) byId("play").textContent = label;
    byId("story").setAttribute("aria-live", this.frame === null ? "polite" : "off");
    byId("time").textContent = momentText(time, 6);
    byId("scrub").value = String(this.run.placeOf(step, time));
    byId("scrub").setAttribute("aria-valuetext", momentText(time));
    byId("ring").replaceChildren(...this.ring.draw(this.state, flights, time));
    byId("nodes").replaceChildren(...nodeCards(this.run, this.state, time));
    if (moved || this.frame === null) this.showLists(flights);
    if (moved) this.showStep();
  }

  showStep() {
    const { run, step, state } = this;
    const { title, details, warnings } = narrate(run, step, state);
    const message = this.ownMessage();
    if (this.branches) this.branches.show(state);
    const opener = message
      ? element("button", { class: "link", "data-message": message.opens, onclick: () => this.open(message) }, "open the message")
      : "";
    /** @param {string} look @param {string[]} sentences */
    const paragraph = (look, sentences) => element("p", { class: look }, sentences.map((text) => text + ". ").join(""));
    byId("story").replaceChildren(
      element("p", {}, element("b", {}, title), " ", opener),
      paragraph("", details),
      paragraph("warning", warnings),
    );
    const evidence = step.violation ? evidenceOf(run, state) : [];
    byId("evidence").replaceChildren(...evidence.map((text) => element("li", {}, text + ".")));
    byId("now").className = step.violation ? "wrong" : step.fault ? "of-fault" : "";
    Object.assign(byId("link"), { href: `#step=${step.number}`, textContent: `step ${step.number} of ${run.last}` });
    byId("legend").textContent = state.value("legend", "", "");
    byId("log-legend").hidden = !state.all("entries").some((event) => event.value[0].length > 0);
    for (const kind of Object.values(jumpKeys)) {
      byId(`previous-${kind}`).disabled = !this.target(kind, -1);
      byId(`next-${kind}`).disabled = !this.target(kind, 1);
    }
    for (const moment of this.moments) {
      moment.item.classList.toggle("later", moment.number > step.number);
      moment.item.classList.toggle("current", moment === step);
    }
    const latest = step.moment ? step : this.target("moment", -1);
    byId("moments").scrollTop = latest
      ? latest.item.offsetTop + latest.item.offsetHeight + 30 - byId("moments").clientHeight
      : 0;
  }

  /** @param {RunEvent[]} flights */
  showLists(flights) {
    const itemsMax = 200;
    /** @param {List} id @param {RunEvent[]} events @param {(event: RunEvent) => Child} content */
    const fill = (id, events, content) => {
      byId(`${id}-count`).textContent =
        events.length + (events.length > itemsMax ? `, the last ${itemsMax} listed` : "");
      /** @param {RunEvent} event */
      const item = (event) =>
        element("li", { "data-slot": event.opens, class: event.offending ? "bad" : "" }, content(event));
      byId(id).replaceChildren(...events.slice(-itemsMax).reverse().map(item));
    };
    fill(
      "operations",
      this.state.all("invoked"),
      (event) => `${event.client}${event.node && " → " + event.node}: ${operationText(event)}`,
    );
    fill("flights", flights, ({ opens, from, to, label }) => {
      const text = `${from} → ${to}${this.state.isCut(from, to) ? " (cut)" : ""}: ${clip(label, 80)}`;
      return element("button", { class: "link", "data-message": opens }, text);
    });
  }

  ownMessage() {
    return this.step.events.map((event) => event.of || event).find((event) => event.what === "sent");
  }

  /** @param {RunEvent} [message] */
  open(message) {
    if (!message) return;
    const list = document.activeElement?.closest("#flights") ? "#flights" : "#story";
    this.go(this.step, this.time);
    const dialog = byId("message");
    // The button that opened it has been drawn anew since, so the browser cannot return the focus by itself.
    dialog.onclose = () => {
      const opener = document.querySelector(`${list} [data-message="${message.opens}"]`);
      (opener instanceof HTMLElement ? opener : byId("play")).focus({ preventScroll: true });
    };
    /** @param {string} text @param {number} [number] */
    const button = (text, number) => {
      const onclick = () => {
        dialog.close();
        this.go(this.run.steps[/** @type {number} */ (number)]);
      };
      return element("button", { onclick }, text);
    };
    const end = message.end;
    const fate = end
      ? `${end.what === "lost" ? `Lost (${end.text})` : "Arrived"} after ${lengthText(end.time - message.time)}.`
      : "Still in flight at the last step.";
    dialog.replaceChildren(
      element("h2", {}, `${message.from} → ${message.to}`),
      element("pre", {}, message.text),
      element("p", {}, `Sent at ${momentText(message.time, 6)}. ${fate}`),
      message.step > 0 ? button("Go to its sending", message.step) : "",
      end ? button(end.what === "lost" ? "Go to its loss" : "Go to its arrival", end.step) : "",
      button("Close"),
    );
    dialog.showModal();
  }
}

inflate(JSON.parse(byId("data").textContent)).then(
  (bytes) => new Player(new Run(JSON.parse(new TextDecoder().decode(bytes)))),
  (error) => {
    byId("caption").textContent =
      `This browser cannot unpack the run (${error.message}). Chrome 103, Firefox 113 and Safari 16.4 can.`;
  },
);
