"use strict";
// Unpacks the data of the page, and small things that all pictures use.

/** Filled by `ready`, which everything that draws waits for. */
let data;

/** Raw deflate in base64, as bytes. */
async function inflate(text) {
  const packed = atob(text);
  const bytes = new Uint8Array(packed.length);
  for (let i = 0; i < packed.length; i++) bytes[i] = packed.charCodeAt(i);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** Reads columns of `count` numbers, the lowest byte of each number first, then the next one of each. */
class ColumnReader {
  constructor(bytes, count) {
    this.bytes = bytes;
    this.count = count;
    this.position = 0;
  }

  next(Type) {
    const column = new Type(this.count);
    for (let plane = 0; plane < Type.BYTES_PER_ELEMENT; plane++) {
      for (let i = 0; i < this.count; i++) column[i] |= this.bytes[this.position + i] << (8 * plane);
      this.position += this.count;
    }
    return column;
  }

  /** What is behind the columns. */
  texts() {
    return new TextDecoder().decode(this.bytes.subarray(this.position)).split("\0");
  }
}

const ready = (async () => {
  const raw = JSON.parse(document.getElementById("data").textContent);
  const columns = new ColumnReader(await inflate(raw.operations.packed), raw.operations.count);
  const none = 0xffffffff;
  const start = columns.next(Uint32Array); // each since the one before
  for (let i = 1; i < start.length; i++) start[i] += start[i - 1];
  const length = columns.next(Uint32Array);
  const second = 1e9 / raw.unit_ns; // units in a second
  data = {
    count: raw.operations.count,
    total: raw.operations.total,
    seconds: Math.max(raw.end_ns / 1e9, 0.001),
    lanes: raw.lanes,
    nodes: raw.nodes,
    nodeName: (n) => raw.names[n - 1] ?? "n" + n,
    slices: raw.slices,
    faults: raw.faults.map((f) => ({ ...f, from: f.from_ns / 1e9, to: f.to_ns / 1e9 })),
    leaders: raw.leaders.map((l) => ({ ...l, from: l.from_ns / 1e9, to: l.to_ns / 1e9 })),
    start: (i) => start[i] / second,
    end: (i) => (length[i] === none ? raw.end_ns / 1e9 : (start[i] + length[i]) / second),
    answered: (i) => length[i] !== none,
    process: columns.next(Uint32Array),
    key: columns.next(Uint32Array),
    words: columns.next(Uint32Array),
    error: columns.next(Uint32Array),
    lane: columns.next(Uint32Array),
    node: columns.next(Uint16Array),
    outcome: columns.next(Uint8Array),
    guilty: columns.next(Uint8Array),
    texts: columns.texts(),
  };
})();
ready.catch((error) => {
  document.querySelector("#timeline-view .noscript").textContent =
    `This browser cannot unpack the operations (${error.message}). Chrome 103, Firefox 113 and Safari 16.4 can. ` +
    "The tables on this page still work.";
});

const OK = 0, FAIL = 1, INFO = 2;
const outcomeNames = ["ok", "fail", "info"];

/** An element with attributes and children; strings become text, never markup. */
function element(name, attributes = {}, ...children) {
  const node = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) node.addEventListener(key.slice(2), value);
    else node.setAttribute(key, value);
  }
  node.append(...children);
  return node;
}

/** A moment or a length in seconds, with three digits that count. */
function timeText(s) {
  const short = (x) => x.toFixed(x < 10 ? 2 : x < 100 ? 1 : 0);
  if (s < 1e-3) return short(s * 1e6) + " µs";
  if (s < 1) return short(s * 1e3) + " ms";
  return short(s) + " s";
}

/** Round steps for an axis of `span` with about `wanted` ticks. */
function roundStep(span, wanted) {
  const raw = span / Math.max(1, wanted);
  const power = 10 ** Math.floor(Math.log10(raw));
  const step = [1, 2, 5, 10].find((m) => m * power >= raw) * power;
  return step;
}

function tickText(value, step) {
  if (step >= 1) return value.toFixed(0) + " s";
  if (step >= 1e-3) return value.toFixed(Math.max(0, Math.ceil(-Math.log10(step) - 1e-9))) + " s";
  return (value * 1e3).toFixed(3) + " ms";
}
