// Suggests members while the user types a name. In a list of names, it completes the line with the cursor.

const PAUSE_MS = 200;
const nameOf = (member) => (document.documentElement.lang === "en" && member.legal_name_en) || member.legal_name_zh;

for (const input of document.querySelectorAll("[data-suggestions]")) {
  const list = document.createElement("ul");
  const status = document.createElement("span");
  let active = -1;
  let timer;

  list.id = `${input.id}-suggestions`;
  list.className = "suggestions";
  list.setAttribute("role", "listbox");
  list.setAttribute("aria-label", input.dataset.suggestions);
  status.className = "announcement";
  status.setAttribute("role", "status");
  input.after(list, status);
  input.autocomplete = "off";
  input.setAttribute("aria-autocomplete", "list");
  input.setAttribute("aria-controls", list.id);
  if (input.type !== "textarea") input.setAttribute("role", "combobox");

  const line = () => {
    const start = input.value.slice(0, input.selectionStart).lastIndexOf("\n") + 1;
    return [start, (input.value + "\n").indexOf("\n", start)];
  };
  const typed = () => input.value.slice(...line()).trim();

  const highlight = (index) => {
    active = index;
    [...list.children].forEach((option, n) => option.setAttribute("aria-selected", n === index));
    if (index < 0) input.removeAttribute("aria-activedescendant");
    else input.setAttribute("aria-activedescendant", list.children[index].id);
  };

  const show = (members) => {
    const options = members.map((member, n) => {
      const option = document.createElement("li");
      option.id = `${list.id}-${n}`;
      option.setAttribute("role", "option");
      option.textContent = nameOf(member);
      return option;
    });
    list.replaceChildren(...options);
    list.hidden = !options.length;
    status.textContent = options.length ? `${input.dataset.suggestions}: ${options.length}` : "";
    if (input.type !== "textarea") input.setAttribute("aria-expanded", !list.hidden);
    highlight(-1);
  };

  const choose = (option) => {
    input.setRangeText(option.textContent, ...line(), "end");
    show([]);
  };

  const search = async () => {
    const q = typed();
    const response = q && (await fetch(`/v1/members?${new URLSearchParams({ q, limit: 8 })}`).catch(() => null));
    const members = response?.ok ? (await response.json()).items : [];
    if (q === typed() && document.activeElement === input) show(members);
  };

  input.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(search, PAUSE_MS);
  });
  input.addEventListener("keydown", (event) => {
    if (list.hidden || event.isComposing) return; // a Chinese input method uses the same keys
    const count = list.children.length;
    if (event.key === "ArrowDown") highlight((active + 1) % count);
    else if (event.key === "ArrowUp") highlight((Math.max(active, 0) + count - 1) % count);
    else if (event.key === "Enter" && active >= 0) choose(list.children[active]);
    else if (event.key === "Escape") show([]);
    else return;
    event.preventDefault();
  });
  input.addEventListener("blur", () => show([]));
  list.addEventListener("mousedown", (event) => {
    event.preventDefault(); // keeps the focus in the field
    if (event.target !== list) choose(event.target);
  });
  show([]);
}
