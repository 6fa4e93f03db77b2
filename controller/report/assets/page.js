"use strict";
// Small things that the report and the player share.
/* global DecompressionStream */
/* exported inflate, element, timeText, roundStep, tickText, unlinkFilesIfAlone */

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

/** A page that was sent without its run's folder would have dead links to the files there. */
function unlinkFilesIfAlone() {
  // A page cannot look for a file, so it goes by the name of its folder.
  const isInRun = /\/(\d{8}T\d{6}Z[^/]*|latest|current|control|copies\/\d+)\/[^/]*$/.test(location.pathname);
  const links = isInRun ? [] : Array.from(document.querySelectorAll("a[href^='./']"));
  if (links.length === 0) return;
  const texts = links.map((link) => element("span", { class: "unlinked" }, link.textContent ?? ""));
  links.forEach((link, place) => link.replaceWith(texts[place]));
  const relink = () => {
    texts.forEach((text, place) => text.replaceWith(links[place]));
    note.remove();
  };
  const button = element("button", { type: "button", class: "link", id: "relink", onclick: relink }, "Link them anyway");
  const note = element("p", {}, "This copy is not in the folder of its run, so it only names the run's files. ", button);
  document.querySelector("footer")?.append(note);
}
