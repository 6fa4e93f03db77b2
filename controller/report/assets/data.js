"use strict";
// Unpacks the data of the page.

/** Filled by `ready`, which everything that draws waits for. */
let data;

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

async function readData() {
  const raw = JSON.parse(document.getElementById("data").textContent);
  const columns = new ColumnReader(await inflate(raw.operations.packed), raw.operations.count);
  const none = 0xffffffff;
  const start = columns.next(Uint32Array); // each since the one before
  for (let i = 1; i < start.length; i++) start[i] += start[i - 1];
  const length = columns.next(Uint32Array);
  const second = 1e9 / raw.unit_ns; // units in a second
  const seconds = Math.max(raw.end_ns / 1e9, 0.001);
  const logs = await readLogs(raw.logs, seconds);
  data = {
    count: raw.operations.count,
    total: raw.operations.total,
    offending: raw.operations.offending, // the operation that the headline names, or -1
    seconds,
    logs,
    lanes: raw.lanes,
    nodes: raw.nodes,
    nodeName: (n) => raw.names[n - 1] ?? "n" + n,
    slices: raw.slices,
    faults: raw.faults.map((f) => ({
      ...f, from: (f.proven_from_ns ?? f.from_ns) / 1e9, to: (f.proven_to_ns ?? f.to_ns) / 1e9,
      earliest: f.from_ns / 1e9, latest: f.to_ns / 1e9,
    })),
    absences: raw.absences.map((a) => ({ ...a, from: a.from_ns / 1e9, to: a.to_ns / 1e9 })),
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
}

/** What is to be called when a live page has new `data`. */
const dataListeners = [];
const ready = readData();
document.addEventListener("refreshed", () => ready.then(readData).then(() => dataListeners.forEach((listener) => listener())));
ready.catch((error) => {
  document.querySelector("#timeline-view .noscript").textContent =
    `This browser cannot unpack the operations (${error.message}). Chrome 103, Firefox 113 and Safari 16.4 can. ` +
    "The tables on this page still work.";
});

const OK = 0, FAIL = 1, INFO = 2;
const outcomeNames = ["ok", "fail", "info"];
