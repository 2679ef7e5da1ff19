// File fields: a choice adds to the earlier ones, and files that are too large are reported before they are sent.

const chosen = new WeakMap();
const canSetFiles = (() => {
  try {
    return Boolean(new DataTransfer());
  } catch {
    return false;
  }
})();

const isSameFile = (a, b) => a.name === b.name && a.size === b.size && a.lastModified === b.lastModified;
const sizeOf = (input) => [...input.files].reduce((sum, file) => sum + file.size, 0);

function store(input, files) {
  const transfer = new DataTransfer();
  for (const file of files) transfer.items.add(file);
  input.files = transfer.files;
  chosen.set(input, [...input.files]);
}

/** Replace all files of an input. */
export function setFiles(input, files) {
  store(input, files);
  input.dispatchEvent(new Event("change", { bubbles: true }));
}

/** Return why the files of an input cannot be sent, or "". The web server would drop the whole form, with its text. */
export function sizeError(input) {
  const form = input.form;
  if (sizeOf(input) > Number(input.dataset.maxBytes)) return input.dataset.tooLarge;

  const total = [...form.querySelectorAll("[type=file]")].reduce((sum, other) => sum + sizeOf(other), 0);
  return input.files.length && total > Number(form.dataset.maxBytes) ? form.dataset.tooLarge : "";
}

function listItem(input, file) {
  const name = document.createElement("span");
  name.textContent = file.name;

  const button = Object.assign(document.createElement("button"), { type: "button", className: "link" });
  button.textContent = input.dataset.remove;
  button.setAttribute("aria-label", `${input.dataset.remove} ${file.name}`);
  button.addEventListener("click", () => {
    setFiles(input, chosen.get(input).filter((other) => other !== file));
    input.focus();
  });

  const item = document.createElement("li");
  item.append(name, button);
  return item;
}

// A browser replaces the files with each choice, and phones often allow only one file at a time.
for (const input of canSetFiles ? document.querySelectorAll("[type=file][multiple]") : []) {
  const list = Object.assign(document.createElement("ul"), { className: "chosen-files" });
  const showList = () => list.replaceChildren(...chosen.get(input).map((file) => listItem(input, file)));
  const takeOver = () => {
    chosen.set(input, [...input.files]);
    showList();
  };

  const addChoice = ({ target }) => {
    if (target !== input) return;
    const earlier = chosen.get(input);
    const added = [...input.files].filter((file) => !earlier.some((other) => isSameFile(file, other)));
    store(input, [...earlier, ...added]);
    showList();
  };

  input.after(list);
  takeOver();
  window.addEventListener("pageshow", takeOver); // after Back, the browser restores the files
  input.form.addEventListener("change", addChoice, { capture: true }); // before the other listeners
}
