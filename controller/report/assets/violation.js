"use strict";
// A drawing that is wider than the screen begins with the operation that is wrong, and not with those before it.

function showGuilty() {
  for (const frame of document.querySelectorAll(".witness .scroll:not([data-guilty])")) {
    const guilty = [...frame.querySelectorAll(".guilty, .found")].pop();
    // A folded drawing has no size yet.
    if (guilty === undefined || frame.closest("details:not([open])") !== null) continue;
    const middle = (element) => {
      const box = element.getBoundingClientRect();
      return box.left + box.width / 2;
    };
    frame.scrollLeft += middle(guilty) - middle(frame);
    // For whoever looks at the page without seeing it.
    frame.dataset.guilty = Math.abs(middle(guilty) - middle(frame)) * 2 < frame.clientWidth ? "in view" : "outside";
  }
}

unlinkFilesIfAlone();
showGuilty();
document.addEventListener("toggle", showGuilty, true);
