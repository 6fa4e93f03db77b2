"use strict";
// Small things that the report and the player share.
/* global DecompressionStream */
/* exported inflate, element, timeText, roundStep, tickText */

/** Raw deflate in base64, as bytes. */
/** @param {string} text */
async function inflate(text) {
  const packed = atob(text);
  const bytes = new Uint8Array(packed.length);
  for (let i = 0; i < packed.length; i++) bytes[i] = packed.charCodeAt(i);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** An element with attributes and children; strings become text, never markup. */
/** @param {string} name @param {Attributes} attributes @param {(Node | string)[]} children */
function element(name, attributes = {}, ...children) {
  const node = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) node.addEventListener(key.slice(2), /** @type {() => void} */ (value));
    else node.setAttribute(key, /** @type {string} */ (value));
  }
  node.append(...children);
  return node;
}

/** A moment or a length in seconds, with three digits that count. */
/** @param {number} s */
function timeText(s) {
  /** @param {number} x */
  const short = (x) => x.toFixed(x < 10 ? 2 : x < 100 ? 1 : 0);
  if (s < 1e-3) return short(s * 1e6) + " µs";
  if (s < 1) return short(s * 1e3) + " ms";
  return short(s) + " s";
}

/** Round steps for an axis of `span` with about `wanted` ticks. */
/** @param {number} span @param {number} wanted */
function roundStep(span, wanted) {
  const raw = span / Math.max(1, wanted);
  const power = 10 ** Math.floor(Math.log10(raw));
  const step = /** @type {number} */ ([1, 2, 5, 10].find((m) => m * power >= raw)) * power;
  return step;
}

/** @param {number} value @param {number} step */
function tickText(value, step) {
  if (step >= 1) return value.toFixed(0) + " s";
  if (step >= 1e-3) return value.toFixed(Math.max(0, Math.ceil(-Math.log10(step) - 1e-9))) + " s";
  return (value * 1e3).toFixed(3) + " ms";
}
