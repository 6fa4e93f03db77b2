"use strict";
// The timeline: leaders and faults per node, then each operation on the lane of its client.

ready.then(() => {
  const box = document.getElementById("timeline-view");
  const detail = document.getElementById("timeline-detail");
  const axisHeight = 24, rowHeight = data.nodes > 9 ? 14 : 17, bandRow = 17, top = 4;
  // Many lanes get thinner, and at last share their lines.
  const linesMax = 900;
  const lineOf = (lane) => (data.lanes <= linesMax ? lane : Math.floor((lane * linesMax) / data.lanes));
  const view = { from: 0, to: data.seconds };
  const selection = new Selection();
  const logs = new LogTable(data.logs, data.nodeName);
  let selected = -1;
  const isTold = (i) => (data.offending >= 0 ? i === data.offending : data.guilty[i]);
  const topOf = (i) => lanesTop + lineOf(data.lane[i]) * lanePitch;
  let laidOut, gutter, lanePitch, lines, guilty, labelRows, nodesTop, lanesTop, lanesBottom;

  /** Fits the picture to `data`, and returns its height. */
  function layOut() {
    laidOut = data;
    const longest = data.process.reduce((a, b) => Math.max(a, b), 0);
    const names = ["p" + longest, ...Array.from({ length: data.nodes }, (_, i) => data.nodeName(i + 1))];
    gutter = Math.min(160, Math.max(40, 16 + 6.5 * Math.max(...names.map((name) => name.length))));
    lanePitch = data.lanes <= 24 ? 16 : data.lanes <= 60 ? 10 : Math.max(1, Math.min(6, Math.floor(linesMax / data.lanes)));
    lines = Math.min(data.lanes, linesMax);
    guilty = [];
    for (let i = 0; i < data.count; i++) if (data.guilty[i]) guilty.push(i);
    // Labels of faults go in as few rows as keep them apart while the whole run is shown.
    labelRows = data.faults.length === 0 ? 0 : 2;
    nodesTop = top + labelRows * bandRow;
    lanesTop = nodesTop + data.nodes * rowHeight + 10;
    lanesBottom = lanesTop + lines * lanePitch;
    return lanesBottom + axisHeight + 4;
  }

  const right = () => picture.width - 8;
  const at = (t) => gutter + ((t - view.from) / (view.to - view.from)) * (right() - gutter);
  const timeAt = (x) => view.from + ((x - gutter) / (right() - gutter)) * (view.to - view.from);

  function drawFaultLabels(context, colours) {
    context.font = "11px " + fontFamily;
    context.textAlign = "left";
    context.textBaseline = "middle";
    const free = new Array(labelRows).fill(gutter);
    for (const fault of data.faults) {
      const x1 = Math.max(gutter, at(fault.from)), x2 = Math.min(right(), at(fault.to));
      if (x2 < gutter || x1 > right()) continue;
      const row = free[0] <= x1 ? 0 : free[1] <= x1 ? 1 : -1;
      if (row < 0) continue;
      // A label may run on to the start of the fault after the next: the two rows alternate.
      const later = data.faults.filter((f) => f.from > fault.from).map((f) => at(f.from));
      const words = fault.kind + " " + fault.targets + (fault.verified ? "" : " (not verified)");
      const text = fitText(context, words, Math.min(later[1] ?? right(), right()) - x1 - 10);
      if (text === "") continue;
      context.fillStyle = colours["band-edge"];
      context.fillRect(x1, top + row * bandRow + 2, 1, nodesTop - top - row * bandRow - 2);
      context.fillStyle = colours.ink;
      context.fillText(text, x1 + 5, top + row * bandRow + bandRow / 2);
      free[row] = x1 + 12 + context.measureText(text).width;
    }
  }

  function drawNodes(context, colours) {
    context.textBaseline = "middle";
    for (let n = 1; n <= data.nodes; n++) {
      const y = nodesTop + (n - 1) * rowHeight;
      context.font = "11px " + fontFamily;
      context.textAlign = "right";
      context.fillStyle = colours.muted;
      context.fillText(data.nodeName(n), gutter - 8, y + rowHeight / 2);
      context.strokeStyle = colours.line;
      strokeSegment(context, gutter, y + rowHeight / 2 + 0.5, right(), y + rowHeight / 2 + 0.5);
    }
    for (const absence of data.absences) drawAbsence(context, colours, absence);
    for (const fault of data.faults) for (const n of fault.nodes) drawStruck(context, colours, fault, n);
    for (const leader of data.leaders) drawLeader(context, colours, leader);
    context.fillStyle = colours.ink;
    for (const { time, node } of data.logs.lines) {
      if (time >= view.from && time <= view.to) context.fillRect(at(time), nodesTop + node * rowHeight - 6, 1, 5);
    }
  }

  function span(from, to) {
    const x1 = Math.max(gutter, at(from)), x2 = Math.min(right(), at(to));
    return x2 < gutter || x1 > right() ? null : [x1, Math.max(x2, x1 + 1.5)];
  }

  function drawAbsence(context, colours, absence) {
    const place = span(absence.from, absence.to);
    if (!place) return;
    const y = nodesTop + (absence.node - 1) * rowHeight;
    const words = "not a member";
    context.fillStyle = colours.line;
    context.fillRect(place[0], y + 1, place[1] - place[0], rowHeight - 2);
    context.fillStyle = colours.muted;
    context.textAlign = "left";
    if (context.measureText(words).width + 8 < place[1] - place[0]) context.fillText(words, place[0] + 4, y + rowHeight / 2);
  }

  function drawStruck(context, colours, fault, n) {
    const place = span(fault.from, fault.to);
    if (!place || (fault.kind === "partition" && !fault.remote)) return;
    const y = nodesTop + (n - 1) * rowHeight;
    const pattern = fault.kind === "kill" ? [2, 2] : [6, 3];
    context.strokeStyle = colours.ink;
    context.lineWidth = 3;
    context.setLineDash(pattern);
    strokeSegment(context, place[0], y + rowHeight / 2, place[1], y + rowHeight / 2);
    context.setLineDash([]);
    context.lineWidth = 1;
  }

  function drawLeader(context, colours, leader) {
    const place = span(leader.from, leader.to);
    if (!place) return;
    const y = nodesTop + (leader.node - 1) * rowHeight;
    context.fillStyle = colours.leader;
    context.fillRect(place[0], y + 2, place[1] - place[0], rowHeight - 4);
    context.font = "10.5px " + fontFamily;
    context.textAlign = "left";
    const width = place[1] - place[0] - 8;
    const words = ["term " + leader.term, "t" + leader.term].find((w) => context.measureText(w).width <= width);
    context.fillStyle = colours.surface;
    if (words) context.fillText(words, place[0] + 4, y + rowHeight / 2 + 0.5);
  }

  /** One operation; shape and height say the outcome without colour. */
  function drawOperation(context, i, x1, x2) {
    const y = topOf(i);
    const full = Math.max(1, lanePitch - 2);
    if (data.outcome[i] === OK) {
      context.fillRect(x1, y + full * 0.12, x2 - x1, full * 0.76);
    } else if (data.outcome[i] === FAIL) {
      // Low and with a foot: it came to nothing.
      context.fillRect(x1, y + full - 2, x2 - x1, 2);
      context.fillRect(x2 - 1.5, y + full * 0.4, 1.5, full * 0.6);
    } else {
      // An outline without a right end: it may take effect at any later time.
      if (full > 3) context.strokeRect(x1 + 0.5, y + 1.5, Math.max(1, x2 - x1 - 1), full - 3);
      context.fillRect(x1, y + full / 2 - 0.5, x2 - x1, 1);
      context.setLineDash([1, 3]);
      strokeSegment(context, x2, y + full / 2, Math.min(x2 + 26, right()), y + full / 2);
      context.setLineDash([]);
    }
  }

  /** Draws what can be seen of a lane and nothing twice, however many operations lie on a pixel. */
  function drawLane(context, lane, outcome, wide, seen) {
    const { byLane, begin } = selection;
    const pixel = (view.to - view.from) / (right() - gutter);
    for (let place = selection.firstOfLane(lane, view.from); place < begin[lane + 1]; place++) {
      const i = byLane[place];
      if (data.start(i) > view.to) return;
      if (data.outcome[i] !== outcome) continue;
      const x1 = Math.max(gutter, at(data.start(i)));
      const x2 = Math.min(Math.max(at(data.end(i)), x1 + 1.2), right());
      if (data.lanes > linesMax) {
        // Lanes that share a line: most would be drawn over one another.
        const spot = (lineOf(lane) * 8192 + Math.round(x1)) * 8192 + Math.round(x2);
        if (seen.has(spot)) continue;
        seen.add(spot);
      }
      drawOperation(context, i, x1, x2 - (x2 - x1 > 3 ? 0.5 : 0));
      if (x2 - x1 >= 44) wide.push(i);
      if (outcome === OK && x2 - x1 < 1.5) place = selection.firstOfLane(lane, data.end(i) + pixel, place + 1) - 1;
    }
  }

  function drawOperations(context, colours) {
    const colourOf = [colours.ok, colours.fail, colours.info];
    const wide = [];
    for (const outcome of [OK, INFO, FAIL]) {
      context.fillStyle = context.strokeStyle = colourOf[outcome];
      const seen = new Set();
      for (let lane = 0; lane < data.lanes; lane++) drawLane(context, lane, outcome, wide, seen);
    }
    drawWords(context, colours, wide.filter((i) => data.outcome[i] === OK));
    for (const i of guilty) drawRing(context, i, colours.guilty, isTold(i) ? 2.5 : 1);
    if (selected >= 0) drawRing(context, selected, colours.ink, 1.5);
  }

  function drawWords(context, colours, wide) {
    if (lanePitch < 14) return;
    context.font = "9.5px " + fontFamily;
    context.textAlign = "left";
    context.textBaseline = "middle";
    context.fillStyle = colours.surface;
    for (const i of wide) {
      const x1 = Math.max(gutter, at(data.start(i))), x2 = Math.min(right(), at(data.end(i)));
      context.fillText(fitText(context, describeShort(i), x2 - x1 - 8), x1 + 4, topOf(i) + lanePitch / 2 - 0.5);
    }
  }

  function drawRing(context, i, colour, width) {
    const place = span(data.start(i), data.end(i));
    if (!place) return;
    const y = topOf(i);
    context.strokeStyle = colour;
    context.lineWidth = width;
    context.strokeRect(place[0] - 2, y - 1, place[1] - place[0] + 4, lanePitch);
    context.lineWidth = 1;
    if (!isTold(i)) return;
    context.fillStyle = colour;
    context.beginPath();
    context.moveTo(place[0] - 4, y - 9);
    context.lineTo(place[0] + 6, y - 9);
    context.lineTo(place[0] + 1, y - 2);
    context.fill();
  }

  /** The process of a lane at the left edge; more follow it when operations ended info. */
  function processAt(lane) {
    const { byLane, begin } = selection;
    if (begin[lane] === begin[lane + 1]) return "";
    const place = Math.min(selection.firstOfLane(lane, view.from), begin[lane + 1] - 1);
    return "p" + data.process[byLane[place]];
  }

  function drawLaneLabels(context, colours) {
    context.font = "10.5px " + fontFamily;
    context.textAlign = "right";
    context.textBaseline = "middle";
    const accused = new Map(guilty.filter((i) => span(data.start(i), data.end(i))).map((i) => [data.lane[i], i]));
    const every = lanePitch >= 14 ? 1 : 5 * Math.ceil((14 / lanePitch) * (data.lanes / lines) / 5);
    for (let lane = 0; lane < data.lanes; lane += every) {
      const violates = accused.has(lane);
      context.fillStyle = violates ? colours.guilty : colours.muted;
      context.fillText(violates ? "p" + data.process[accused.get(lane)] : processAt(lane), gutter - 8, lanesTop + lineOf(lane) * lanePitch + lanePitch / 2 - 0.5);
    }
  }

  function draw(context, width, _, colours) {
    drawBands(context, at, gutter, right(), nodesTop, lanesBottom - nodesTop, colours);
    drawTimeAxis(context, view.from, view.to, at, gutter, right(), nodesTop, lanesBottom, colours);
    drawFaultLabels(context, colours);
    drawNodes(context, colours);
    drawLaneLabels(context, colours);
    drawOperations(context, colours);
  }

  // --- Moving -----------------------------------------------------------------------------------------------

  function show(from, to) {
    const span = Math.min(Math.max(to - from, 2e-5), data.seconds);
    view.from = Math.min(Math.max(0, from), data.seconds - span);
    view.to = view.from + span;
    picture.later();
    table.show(view.from, view.to);
  }
  const zoom = (factor, centre) => show(centre - (centre - view.from) * factor, centre + (view.to - centre) * factor);
  const pan = (part) => {
    const by = (view.to - view.from) * part;
    const from = Math.min(Math.max(0, view.from + by), data.seconds - (view.to - view.from));
    show(from, from + view.to - view.from);
  };
  const middle = () => (view.from + view.to) / 2;

  const describeShort = (i) => (keyText(i) + " " + data.texts[data.words[i]]).trimStart();

  function describe(i) {
    const parts = [
      `p${data.process[i]}`, describeShort(i), outcomeNames[data.outcome[i]],
      `${data.start(i).toFixed(6)} s, ${data.answered(i) ? "took " + timeText(data.end(i) - data.start(i)) : "no answer"}`,
    ];
    if (data.node[i]) parts.push(data.nodeName(data.node[i]));
    const error = data.texts[data.error[i]];
    if (error) parts.push(error);
    return (data.guilty[i] ? "offending: " : "") + parts.join(" · ");
  }

  /** The operation as the log table takes it. */
  function logSubject(i) {
    const who = "p" + data.process[i], error = data.texts[data.error[i]];
    const node = data.node[i] ? " at " + data.nodeName(data.node[i]) : "";
    const events = [{ time: data.start(i), who, text: `begins${node}: ${describeShort(i).split(" →")[0]}` }];
    if (data.answered(i)) events.push({ time: data.end(i), who, text: `${outcomeNames[data.outcome[i]]}: ${error || describeShort(i)}` });
    const faults = data.faults.filter((fault) => fault.verified).flatMap((fault) => [
      { time: fault.from, who: "fault", text: `${fault.kind} ${fault.targets}` },
      { time: fault.to, who: "heal", text: `${fault.kind} ${fault.targets}` }]);
    return { from: data.start(i), to: data.end(i), node: data.node[i], events, faults };
  }

  function select(i, bring) {
    selected = i;
    detail.textContent = i < 0 ? "" : describe(i);
    logs.show(i < 0 ? undefined : logSubject(i));
    if (i >= 0 && bring) {
      const length = Math.max(data.end(i) - data.start(i), 1e-4);
      // Twelve times a long operation would be the whole run.
      const span = Math.max(length * 1.2, Math.min(view.to - view.from, data.seconds / 4, Math.max(length * 12, 0.02)));
      const centre = (data.start(i) + data.end(i)) / 2;
      show(centre - span / 2, centre + span / 2);
    }
    picture.later();
  }

  const notable = () => selection.all.filter((i) => data.outcome[i] !== OK || data.guilty[i]);

  function step(list, by) {
    if (list.length === 0) return;
    const from = selected < 0 ? view.from : data.start(selected);
    const place = list.indexOf(selected);
    let next = place >= 0 ? place + by : list.findIndex((i) => data.start(i) >= from);
    if (next < 0 || next >= list.length) next = by > 0 ? 0 : list.length - 1;
    select(list[next], true);
  }

  /** Goes to the headline's operation first, and from there on to the other offending ones. */
  function toViolation() {
    if (data.offending >= 0 && !guilty.includes(selected)) select(data.offending, true);
    else step(guilty, 1);
  }

  function operationAt(x, y) {
    const line = Math.floor((y - lanesTop) / lanePitch);
    if (line < 0 || line >= lines || x < gutter) return -1;
    const reach = (view.to - view.from) * (4 / (right() - gutter));
    const t = timeAt(x);
    let best = -1, distance = reach;
    for (let lane = 0; lane < data.lanes; lane++) {
      if (lineOf(lane) !== line) continue;
      for (let place = selection.firstOfLane(lane, t - reach); place < selection.begin[lane + 1]; place++) {
        const i = selection.byLane[place];
        if (data.start(i) > t + reach) break;
        const away = Math.max(data.start(i) - t, t - data.end(i), 0);
        if (away < distance || (away === 0 && distance === 0)) { best = i; distance = away; }
      }
    }
    return best;
  }

  function onKey(event) {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target !== box) return;
    const actions = {
      ArrowLeft: () => pan(-0.2), ArrowRight: () => pan(0.2), "+": () => zoom(0.5, middle()), "=": () => zoom(0.5, middle()),
      "-": () => zoom(2, middle()), 0: () => show(0, data.seconds), Home: () => pan(-1e9), End: () => pan(1e9),
      n: () => step(notable(), 1), p: () => step(notable(), -1), Escape: () => select(-1),
    };
    const action = actions[event.key];
    if (!action) return;
    event.preventDefault();
    action();
  }

  // One pointer moves, two zoom. A press without movement selects.
  const pointers = new Map();
  let moved = 0;
  function onPointerDown(event) {
    pointers.set(event.pointerId, event.offsetX);
    moved = 0;
    picture.canvas.setPointerCapture(event.pointerId);
  }
  function onPointerMove(event) {
    if (!pointers.has(event.pointerId)) {
      const i = event.pointerType === "mouse" ? operationAt(event.offsetX, event.offsetY) : -1;
      picture.canvas.style.cursor = i >= 0 ? "pointer" : "grab";
      if (selected < 0) detail.textContent = i < 0 ? "" : describe(i);
      return;
    }
    const before = [...pointers.values()];
    moved += Math.abs(event.offsetX - pointers.get(event.pointerId));
    const old = pointers.get(event.pointerId);
    pointers.set(event.pointerId, event.offsetX);
    if (pointers.size === 1) {
      pan((old - event.offsetX) / (right() - gutter));
      return;
    }
    const after = [...pointers.values()];
    const gap = (xs) => Math.max(20, Math.abs(xs[0] - xs[1]));
    zoom(gap(before) / gap(after), timeAt((after[0] + after[1]) / 2));
  }
  function onPointerUp(event) {
    if (pointers.size === 1 && moved < 4) select(operationAt(event.offsetX, event.offsetY), false);
    pointers.delete(event.pointerId);
  }
  function onWheel(event) {
    if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      event.preventDefault();
      pan(event.deltaX / (right() - gutter));
    } else if (event.ctrlKey || event.metaKey) {
      event.preventDefault();
      zoom(Math.exp(event.deltaY * 0.004), timeAt(event.offsetX));
    }
  }

  function controls() {
    const button = (text, label, action) => element("button", { type: "button", "aria-label": label, onclick: action }, text);
    const bar = element("div", { class: "controls", role: "group", "aria-label": "Timeline controls" },
      button("−", "Zoom out", () => zoom(2, middle())), button("+", "Zoom in", () => zoom(0.5, middle())),
      button("◂", "Earlier", () => pan(-0.3)), button("▸", "Later", () => pan(0.3)),
      button("Whole run", "Show the whole run", () => show(0, data.seconds)));
    if (guilty.length > 0) bar.append(button("To the violation", "Show the offending operation", toViolation));
    outcomeNames.forEach((name, outcome) => {
      const tick = element("input", { type: "checkbox", checked: "", onchange: () => filter(() => { selection.outcomes[outcome] = tick.checked; }) });
      bar.append(element("label", {}, tick, element("span", { class: "swatch " + name, "aria-hidden": "true" }), " " + name));
    });
    const distinct = (column) => [...new Set(column)];
    const keys = () => distinct(data.key).map((k) => data.texts[k]).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    const byKey = chooser("every key", keys, (key) => filter(() => { selection.key = key; }));
    const processes = () => distinct(data.process).sort((a, b) => a - b).map(String);
    const byProcess = chooser("every process", processes, (process) => filter(() => { selection.process = process.replace(/^p/, ""); }));
    const nodes = Array.from({ length: data.nodes }, (_, i) => element("option", { value: i + 1 }, data.nodeName(i + 1)));
    const byNode = element("select", { id: "choose-node", "aria-label": "Node", onchange: () => filter(() => { selection.node = Number(byNode.value); }) },
      element("option", { value: 0 }, "every node"), ...nodes);
    const hideUseless = () => {
      byKey.hidden = data.key.every((key) => key === data.key[0]);
      byNode.hidden = data.node.every((node) => node === 0);
    };
    hideUseless();
    dataListeners.push(hideUseless);
    bar.append(byKey, byNode, byProcess);
    return bar;
  }

  /** A live page has more of the run. The whole run stays whole, and any other view stays where it is. */
  function takeNewData() {
    const old = laidOut;
    if (view.from === 0 && view.to >= old.seconds) view.to = data.seconds;
    // Of a long run the page has a sample, in which an operation may move or be missing.
    const isSame = (process, i) => process === old.process[selected] && data.start(i) === old.start(selected);
    selected = selected < 0 ? -1 : data.process.findIndex(isSame);
    detail.textContent = selected < 0 ? "" : describe(selected);
    picture.height = layOut();
    selection.update();
    picture.redraw();
    table.show(view.from, view.to, true);
    box.setAttribute("data-operations", data.count);
  }

  function filter(change) {
    change();
    selection.update();
    picture.later();
    table.show(view.from, view.to);
  }

  const height = layOut();
  box.querySelector(".noscript").remove();
  box.before(controls());
  const table = new OperationTable(selection, (i) => { select(i, true); box.focus(); });
  detail.after(logs.box, table.box);
  table.show(view.from, view.to);
  const picture = new Picture(box, `Timeline of ${data.count} operations on ${data.lanes} lanes`, height);
  picture.start(draw);
  box.addEventListener("keydown", onKey);
  picture.canvas.addEventListener("pointerdown", onPointerDown);
  picture.canvas.addEventListener("pointermove", onPointerMove);
  picture.canvas.addEventListener("pointerup", onPointerUp);
  picture.canvas.addEventListener("pointercancel", (event) => pointers.delete(event.pointerId));
  picture.canvas.addEventListener("pointerleave", () => { if (selected < 0) detail.textContent = ""; });
  picture.canvas.addEventListener("wheel", onWheel, { passive: false });
  document.addEventListener("click", (event) => {
    const target = event.target;
    if (target.matches("#rounds a[data-from]")) show(Number(target.dataset.from) - 0.5, Number(target.dataset.to));
    if (target.id !== "to-logs") return;
    event.preventDefault();
    select(data.offending, true);
    logs.box.scrollIntoView({ block: "end" });
  });
  dataListeners.push(takeNewData);
  box.setAttribute("data-operations", data.count);
});
