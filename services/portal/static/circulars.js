// The web server drops a whole form that is too large, so such files are taken out before the form is sent.
for (const input of document.querySelectorAll("input[data-max-bytes]")) {
  const message = document.createElement("strong");
  message.setAttribute("role", "alert");
  input.after(message);
  input.addEventListener("change", () => {
    const size = [...input.files].reduce((sum, file) => sum + file.size, 0);
    const isTooLarge = size > Number(input.dataset.maxBytes);
    message.textContent = isTooLarge ? input.dataset.tooLarge : "";
    if (isTooLarge) input.value = "";
  });
}
