// Sends the forms of templates/forms.html: checks their fields, renews the token, and asks for any confirmation.
// Without this script, the browser simply sends them.

import { dateError } from "./dates.js";
import { sizeError } from "./files.js";

const DOUBLE_CLICK_MS = 700;
const TIMEOUT_MS = 10_000;
const SCRIPT_TIMEOUT_MS = 4000;

const confirmation = document.querySelector("dialog[data-effect]") && import("./confirmation.js").catch(() => null);

// Errors that only the browser can see

const messages = new WeakMap();

/** Show the error of a field as the server would, or remove it. */
function mark(input, text) {
  const message = messages.get(input);
  if ((message?.textContent ?? "") === text) return;

  message?.remove();
  messages.delete(input);
  input.closest(".field")?.classList.toggle("invalid", Boolean(text));
  input.setAttribute("aria-invalid", Boolean(text));
  if (!text) return;

  const created = document.createElement("strong");
  created.textContent = text;
  created.setAttribute("role", "alert");
  messages.set(input, created);

  const hint = document.getElementById(`${input.id}-hint`);
  if (hint) hint.append(created);
  else input.after(created);
}

const waiverOf = (input) => document.getElementById(`${input.id}-waiver`);

/** A page cannot fill in a file input, so a form that came back has lost its files. */
function lostFilesError(input) {
  const waiver = waiverOf(input);
  return waiver && !waiver.checked && !input.files.length ? waiver.dataset.missing : "";
}

function errorOf(input, { keepsFormOpen = false } = {}) {
  if (input.type !== "file") return dateError(input);
  return sizeError(input) || (keepsFormOpen ? "" : lostFilesError(input));
}

const checkedInputs = (form) => [...form.querySelectorAll("[data-unreadable], [type=file][data-max-bytes]")];

/** Mark the fields that have an error, and move to the first. Return whether there is none. */
function checkFields(form, options) {
  const inputs = checkedInputs(form);
  for (const input of inputs) mark(input, errorOf(input, options));

  const first = inputs.find((input) => messages.has(input));
  first?.closest("details")?.setAttribute("open", "");
  first?.focus();
  first?.scrollIntoView({ block: "center" });
  return !first;
}

/** Report large files at once. Other errors appear only on sending, and go as soon as they are fixed. */
function updateMarks(form) {
  for (const input of checkedInputs(form)) {
    if (messages.has(input)) mark(input, errorOf(input));
    else if (input.type === "file") mark(input, sizeError(input));
  }
}

// The token

function fetchInTime(address, options) {
  const timeout = new AbortController();
  setTimeout(() => timeout.abort(), TIMEOUT_MS);
  return fetch(address, { ...options, signal: timeout.signal });
}

/** Say below a form why it was not sent. */
function warn(form, text) {
  const banner = Object.assign(document.createElement("div"), { className: "banner warning not-sent" });
  banner.setAttribute("role", "alert");
  banner.append(Object.assign(document.createElement("p"), { textContent: text }));
  form.append(banner);
  banner.scrollIntoView({ block: "center" });
  return banner;
}

/** Renew the token if that is due. If the server is unreachable or the visitor must sign in, say so and return false. */
async function isSignedIn(form) {
  if (!form.dataset.tokenStatus) return true;

  const hasFiles = [...form.querySelectorAll("[type=file]")].some((input) => input.files.length);
  const address = new URL(form.dataset.tokenStatus, location.href);
  if (hasFiles) address.searchParams.set("files", "");
  const response = await fetchInTime(address).catch(() => null);
  form.querySelector(".not-sent")?.remove();
  if (!response) {
    warn(form, form.dataset.offline); // the browser's error page would lose what was typed
    return false;
  }

  const status = await response.json().catch(() => null); // sending will show what is wrong
  if (status?.is_usable !== false) return true;

  const link = Object.assign(document.createElement("a"), { href: form.dataset.signIn, target: "_blank" });
  link.textContent = form.dataset.signInLabel;
  warn(form, form.dataset.signedOut).append(link);
  link.focus();
  return false;
}

// Rows

/** Whether loading the form again would lose files, or the reminder of those that were lost. */
function holdsFiles(form) {
  return [...form.querySelectorAll("[data-unstored]")].some((input) => input.files.length || waiverOf(input));
}

/** Let the server add, remove or move a row, and replace only the rows. Return whether that has worked. */
async function changeRowsInPlace(form, button, rows) {
  const body = new FormData(form);
  for (const input of form.querySelectorAll("[data-unstored]")) body.delete(input.name);
  body.append(button.name, button.value);

  const response = await fetchInTime(form.getAttribute("action"), { method: "POST", body }).catch(() => null);
  const page = response?.ok && new DOMParser().parseFromString(await response.text(), "text/html");
  const changed = page && page.getElementById(rows.id);
  if (!changed) return false;

  rows.replaceWith(changed);
  const row = document.getElementById(new URL(button.formAction).hash.slice(1)) ?? changed;
  row.querySelector("input:not([type=hidden]), textarea, select, button")?.focus();
  return true;
}

// Sending

/** Send a form as if the button had been pressed, without another submit event. */
function send(form, button) {
  const action = form.getAttribute("action");
  const pressed = Object.assign(document.createElement("input"), { type: "hidden" });
  Object.assign(pressed, { name: button?.name ?? "", value: button?.value ?? "" });

  form.append(pressed);
  form.setAttribute("action", button?.getAttribute("formaction") ?? action);
  form.dataset.unsent = "false";
  HTMLFormElement.prototype.submit.call(form); // a field may be called "submit"

  form.setAttribute("action", action);
  pressed.remove();
}

/** Ask in the form's dialog. If its script has not loaded, the browser's own box asks with the general sentence. */
async function isConfirmed(form) {
  const timeout = new Promise((resolve) => setTimeout(resolve, SCRIPT_TIMEOUT_MS));
  const script = await Promise.race([confirmation, timeout]);
  if (script) return script.isConfirmed(form);
  return window.confirm(form.querySelector("dialog[data-effect]").dataset.fallback);
}

/** Go through the steps before sending, and return whether the form was sent. */
async function submit(form, button) {
  const rows = button?.closest("[data-rows]");
  const keepsFormOpen = Boolean(rows) || ["add", "remove"].includes(button?.name);
  if (!checkFields(form, { keepsFormOpen }) || !(await isSignedIn(form))) return false;

  if (rows && holdsFiles(form) && (await changeRowsInPlace(form, button, rows))) return false;

  if (!keepsFormOpen && form.querySelector("dialog[data-effect]")) {
    // The visitor may have thought about it for a long time.
    if (!(await isConfirmed(form)) || !(await isSignedIn(form))) return false;
  }

  send(form, button);
  return true;
}

for (const form of document.querySelectorAll("form[data-unsent]")) {
  let button = null;
  let isBusy = false;

  // Older phones have no event.submitter. Enter also clicks a button.
  form.addEventListener("click", ({ target }) => (button = target.closest("[type=submit]") ?? button));

  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (isBusy) return;

    isBusy = true;
    let wasSent = false;
    try {
      wasSent = await submit(form, event.submitter ?? button);
    } finally {
      // Ignore the second click of a double click. An edit would fail, because the first has changed the record.
      if (wasSent) setTimeout(() => (isBusy = false), DOUBLE_CLICK_MS);
      else isBusy = false;
    }
  });

  for (const type of ["change", "keyup"]) form.addEventListener(type, () => updateMarks(form));
  for (const waiver of form.querySelectorAll(".waiver")) waiver.hidden = false;

  // Warn before leaving a form that has been changed but not sent.
  form.addEventListener("input", () => (form.dataset.unsent = "true"));
  window.addEventListener("beforeunload", (event) => {
    if (form.dataset.unsent === "true") event.preventDefault();
  });
}
