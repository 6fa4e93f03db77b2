// What the pages use of a browser, and TypeScript 4.8 does not know or describes too narrowly.

interface DecompressionStream extends ReadableWritablePair<Uint8Array, Uint8Array> {}
declare var DecompressionStream: {
  prototype: DecompressionStream;
  new (format: "deflate" | "deflate-raw" | "gzip"): DecompressionStream;
};

interface Array<T> {
  findLastIndex(test: (item: T) => unknown): number;
}

interface Element {
  /** The browser converts a number to text. */
  setAttribute(name: string, value: string | number): void;
}

/** The attributes that `element` takes. A name that starts with "on" has a listener. */
type Attributes = Record<string, string | (() => void)>;

/** What `logs_json` in report_data.cc packs. `seen_ms` is null for a line that came after the history's end. */
interface PackedLogs {
  zero_ms: number | null;
  files: { node: number; file: string; lines: [number: number, seen_ms: number | null, text: string][] }[];
}

/** Times are in seconds of the history. */
interface LogLine {
  node: number;
  file: string;
  number: number;
  text: string;
  time: number;
  /** It stands before a time that is not exact. */
  bound: string;
  /** How many lines before this one the report lacks. */
  skipped: number;
}

interface Logs {
  /** The wall time of the history's time 0. */
  zeroMs: number | null;
  /** Of all nodes, in order of time. */
  lines: LogLine[];
}

type Happening = { time: number; who: string; text: string };

/** An operation, and what to show between the lines around it. */
interface LogSubject {
  from: number;
  to: number;
  /** 0 if the history does not say who answered. */
  node: number;
  events: Happening[];
  faults: Happening[];
}
