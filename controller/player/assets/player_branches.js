"use strict";
// Under `ordeal serve --bin`: the steps that can follow the current one. The server replays the run with that step.
/* global element, byId, clip, operationText */
/* exported Branches */

class Branches {
  /** @param {Run} run @param {Branching} branching */
  constructor(run, branching) {
    this.run = run;
    this.branching = branching;
    this.after = 0;
    this.choices = element("div");
    this.problem = element("p", { class: "warning", id: "branch-problem", role: "alert" });
    const save = element("a", { id: "save", href: `${location.pathname}/schedule.yaml` }, "Save as a test");
    const actions = Branches.row("run", [this.button("Heal the faults, and finish"), save]);
    const heading = element("h2", {}, "Branch from this step");
    byId("stage").after(
      element("div", { class: "panel", id: "branches" }, heading, this.choices, this.form(), actions, this.problem),
    );
  }

  /** @param {string} name @param {Child[]} items */
  static row(name, items) {
    return items.length ? element("div", { class: "row" }, element("span", { class: "verb" }, name), ...items) : "";
  }

  /** @param {string} [step] in the syntax of a schedule; none: the fault-free period */
  async branch(step) {
    try {
      const body = `{after: ${this.after}${step ? `, step: ${step}` : ""}}`;
      const response = await fetch(location.pathname, { method: "POST", body });
      const text = await response.text();
      if (response.ok) location.assign(`${text}#step=${this.after + 1}`);
      else this.problem.textContent = text;
    } catch (error) {
      this.problem.textContent = "The server does not answer. Start `ordeal serve` again, and open its new link.";
    }
  }

  /** @param {string} text @param {object} [step] */
  button(text, step) {
    const json = JSON.stringify(step);
    return element("button", { "data-step": json || "", onclick: () => this.branch(json) }, text);
  }

  form() {
    const examples = this.branching.examples;
    if (examples.length === 0) return "";
    /** @param {string} label @param {string[]} names */
    const select = (label, names) =>
      /** @type {HTMLSelectElement} */ (
        element("select", { "aria-label": label }, ...names.map((name) => element("option", {}, name)))
      );
    /** @param {string} label */
    const input = (label) => /** @type {HTMLInputElement} */ (element("input", { "aria-label": label, title: label }));
    const name = select("Operation", examples.map(([f]) => f));
    const [node, key, value] = [select("Node", this.run.nodes), input("Key"), input("Value")];
    const fill = () => {
      [, key.value, value.value] = examples[name.selectedIndex];
      for (const field of [key, value]) field.hidden = !field.value;
    };
    name.addEventListener("change", fill);
    fill();
    const send = () =>
      this.branch(`{invoke: ${name.value}, node: ${node.value}, key: ${key.value}, value: ${value.value}}`);
    return Branches.row("request", [name, key, value, "to", node, element("button", { id: "send", onclick: send }, "Send")]);
  }

  /** @param {RunEvent} message @param {"deliver" | "drop"} verb @param {string} [text] */
  messageButton(message, verb, text = `${message.from} → ${message.to}: ${clip(message.label, 50)}`) {
    const [type, number] = this.branching.messages[Number(message.opens.slice(1))];
    const button = this.button(text, { [verb]: type, from: message.from, to: message.to, number });
    button.title = message.label;
    return button;
  }

  /** @param {State} state */
  show(state) {
    const { run } = this;
    const latest = 12;
    this.after = state.step.time % 1e6; // The server adds each step's number to its time.
    const timers = run.nodes.flatMap((node) =>
      (state.value("timers", node, [])[0] || []).map(([name]) => this.button(`${node}: ${name}`, { timer: node })),
    );
    const flights = state.all("sent").map((message) =>
      element("span", { class: "group" }, this.messageButton(message, "deliver"), this.messageButton(message, "drop", "drop")),
    );
    const delivered = run.held.filter(
      ({ what, end }) => what === "sent" && end && end.what === "arrived" && end.step <= state.step.number,
    );
    const invoked = run.held.filter(({ what, step }) => what === "invoked" && step <= state.step.number);
    const retries = invoked.slice(-4).map((operation) => {
      const retry = this.branching.operations[operation.opens];
      const buttons = run.nodes.map((node) => this.button(node, { retry, node }));
      return element("span", { class: "group" }, `${operation.client}: ${operationText(operation)} to\u00a0`, ...buttons);
    });
    this.choices.replaceChildren(
      Branches.row("deliver", flights),
      Branches.row("repeat", delivered.slice(-latest).map((message) => this.messageButton(message, "deliver"))),
      Branches.row("fire", timers),
      Branches.row("crash", run.nodes.map((node) => this.button(node, { crash: node }))),
      Branches.row("retry", retries),
    );
    this.problem.textContent = "";
  }
}
