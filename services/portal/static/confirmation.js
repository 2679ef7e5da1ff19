// Shows what a form will do before it is sent, if that cannot be taken back. See templates/confirmation.html.

const TIMEOUT_MS = 4000;

/** Ask the user to confirm the form's effect. Resolves to false if they go back. */
export async function isConfirmed(form) {
  const dialog = form.querySelector("dialog[data-effect]");
  const effect = readEffect(form, dialog);
  if (!dialog.showModal) return window.confirm((await effect).join("\n\n"));

  const text = dialog.querySelector("[data-sentences]");
  const backButton = dialog.querySelector("[data-back]");
  const confirmButton = dialog.querySelector("[data-confirm]");
  const show = (sentences) => text.replaceChildren(...sentences.map(paragraph));

  // The dialog opens before the effect is known, so that the form cannot be changed in the meantime.
  show([dialog.dataset.loading]);
  confirmButton.disabled = true;
  dialog.hidden = false;
  dialog.showModal();
  backButton.focus();

  let isOpen = true;
  effect.then((sentences) => {
    if (!isOpen) return;
    show(sentences);
    confirmButton.disabled = false;
  });

  return new Promise((resolve) => {
    const finish = (answer) => {
      isOpen = false;
      dialog.close();
      dialog.hidden = true;
      resolve(answer);
    };
    // A held key, or the second half of a double click, was meant for the form.
    dialog.onkeydown = (event) => {
      if (event.repeat && event.key === "Enter") event.preventDefault();
    };
    backButton.onclick = (event) => event.detail > 1 || finish(false);
    confirmButton.onclick = (event) => event.detail > 1 || finish(true);
    // Escape. The event comes late, so it can also be that of an earlier question.
    dialog.onclose = () => dialog.open || finish(false);
  });
}

/** Get the sentences for the form's present choices, or else the one that is true for any choice. */
async function readEffect(form, dialog) {
  const names = dialog.dataset.fields.split(" ");
  const choices = [...new FormData(form)].filter(([name]) => names.includes(name));

  const request = new AbortController();
  setTimeout(() => request.abort(), TIMEOUT_MS);
  try {
    const address = `${dialog.dataset.effect}?${new URLSearchParams(choices)}`;
    const response = await fetch(address, { signal: request.signal, redirect: "error" });
    if (response.ok) return (await response.json()).sentences;
  } catch {
    // A service that is down must not keep the form from being sent.
  }
  return [dialog.dataset.fallback];
}

function paragraph(sentence) {
  return Object.assign(document.createElement("p"), { textContent: sentence });
}
