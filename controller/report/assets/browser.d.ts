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
