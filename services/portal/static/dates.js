// Date fields: finds the input that a browser would send as blank, or as another day than the one that was typed.

const NEUTRAL_KEYS = ["Tab", "Enter"];
const IGNORED_KEYS = ["Shift", "Process", "Unidentified"]; // the last two are keys that an input method has taken
const typedTexts = new WeakMap();

/** Chrome ignores separators, and so reads 2027/1/12 as 2 November. */
function isMisread(input) {
  const typed = typedTexts.get(input)?.match(/^(\d{4})\D+(\d\d?)\D+(\d\d?)(?!\d)/);
  const read = input.value.split(/\D/);
  return Boolean(typed && input.value) && typed.slice(1).some((part, n) => Number(part) !== Number(read[n]));
}

/** Return why a date cannot be sent, or "". A field that its option does not reveal has no error. */
export function dateError(input) {
  const counts = input.getClientRects().length || input.closest("details:not([open])");
  const isUnreadable = input.validity.badInput || input.validity.rangeUnderflow || isMisread(input);
  return counts && isUnreadable ? input.dataset.unreadable : "";
}

for (const input of document.querySelectorAll("[data-unreadable]")) {
  let startsAgain = true;
  input.addEventListener("focus", () => (startsAgain = true));
  input.addEventListener("pointerdown", () => typedTexts.delete(input));

  // An input method inserts 年 and 月 without a key of their own.
  input.addEventListener("beforeinput", ({ data }) => {
    if (data && typedTexts.has(input)) typedTexts.set(input, typedTexts.get(input) + data.replace(/\d/g, ""));
  });

  input.addEventListener("keydown", (event) => {
    if (IGNORED_KEYS.includes(event.key)) return;

    // A space between the day and the time would open the calendar.
    if (event.key === " " && input.validity.badInput) event.preventDefault();

    if (event.key.length === 1) typedTexts.set(input, (startsAgain ? "" : (typedTexts.get(input) ?? "")) + event.key);
    else if (!NEUTRAL_KEYS.includes(event.key)) typedTexts.delete(input);
    startsAgain = event.key.length > 1;
  });
}
