"use strict";
// Keeps a page of `ordeal serve` up to date. It fetches the page again and changes only what differs, so the
// scroll position, open tables and typed text stay. An element with `data-scripted` belongs to another script,
// which redraws it at the event "refreshed".

/** @param {Node} node */
const identityOf = (node) => (node instanceof Element ? `${node.nodeName} ${node.id} ${node.classList[0]}` : node.nodeName);

/** @param {Element} shown @param {Element} fresh */
function patchAttributes(shown, fresh) {
  for (const name of new Set([...shown.getAttributeNames(), ...fresh.getAttributeNames()])) {
    const value = fresh.getAttribute(name);
    // The reader decides what is open.
    if (name === "open" || value === shown.getAttribute(name)) continue;
    if (value === null) shown.removeAttribute(name);
    else shown.setAttribute(name, value);
  }
}

/** Requires: both have the same identity. */
/** @param {Node} shown @param {Node} fresh */
function patch(shown, fresh) {
  if (shown.isEqualNode(fresh)) return;
  if (!(shown instanceof Element && fresh instanceof Element)) {
    shown.nodeValue = fresh.nodeValue;
    return;
  }
  if (shown.hasAttribute("data-scripted")) return;
  patchAttributes(shown, fresh);
  const left = Array.from(shown.childNodes);
  const children = Array.from(fresh.childNodes, (child) => {
    const place = left.findIndex((other) => identityOf(other) === identityOf(child));
    if (place < 0) return child;
    const [kept] = left.splice(place, 1);
    patch(kept, child);
    return kept;
  });
  for (const gone of left) gone.remove();
  // A node that is moved loses its focus and its scroll position, so one in its place is left alone.
  children.forEach((child, place) => {
    if (shown.childNodes[place] !== child) shown.insertBefore(child, shown.childNodes[place] ?? null);
  });
}

/** @param {string} html */
function showFreshPage(html) {
  // A page of another kind, such as that of a run which has ended, has other scripts or styles.
  const policy = document.querySelector("meta[http-equiv='Content-Security-Policy']")?.getAttribute("content");
  if (!html.includes(`content="${policy}"`)) return location.reload();
  const fresh = new DOMParser().parseFromString(html, "text/html");
  for (const selector of ["title", "main", "#data"]) {
    const [shown, other] = [document, fresh].map((page) => page.querySelector(selector));
    if (shown && other) patch(shown, other);
  }
  document.dispatchEvent(new Event("refreshed"));
}

function followServer() {
  const seconds = Number(document.querySelector("meta[name=refresh-seconds]")?.getAttribute("content"));
  const notice = document.createElement("p");
  notice.className = "notice";
  notice.textContent = "The server does not answer, so this page may be out of date.";
  let timer = 0;
  let busy = false;
  const refresh = () => {
    if (busy || document.hidden) return;
    busy = true;
    clearTimeout(timer);
    const began = performance.now();
    fetch(location.href)
      .then((response) => response.text())
      .then(
        (html) => {
          notice.remove();
          showFreshPage(html);
        },
        () => document.querySelector("header")?.after(notice),
      )
      .finally(() => {
        busy = false;
        // A large store or history must not keep the server busy beside a test.
        timer = setTimeout(refresh, Math.max(seconds * 1000, (performance.now() - began) * 4));
      });
  };
  timer = setTimeout(refresh, seconds * 1000);
  document.addEventListener("visibilitychange", refresh);
}

followServer();
