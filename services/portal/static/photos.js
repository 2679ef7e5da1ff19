// On request, replaces the chosen photos with smaller copies. A copy has only the picture, without location or device data.

import { setFiles } from "./files.js";

const input = document.querySelector("input[type=file]");
const offer = document.getElementById("shrinking");
const copies = new WeakSet();
const isPhoto = (file) => file.type.startsWith("image/") && !copies.has(file);
const say = (id) => offer.querySelectorAll("[role=status] p").forEach((one) => (one.hidden = one.id !== id));

async function shrunk(file, maxBytes) {
  const picture = await createImageBitmap(file);
  const canvas = document.createElement("canvas");
  for (let scale = Math.min(1, 2400 / Math.max(picture.width, picture.height)); scale > 0.02; scale *= 0.8) {
    [canvas.width, canvas.height] = [picture.width * scale, picture.height * scale];
    const context = canvas.getContext("2d");
    context.fillStyle = "white"; // JPEG has no transparency
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.drawImage(picture, 0, 0, canvas.width, canvas.height);
    const copy = await new Promise((done) => canvas.toBlob(done, "image/jpeg", 0.75));
    // The name tells the authority that this is not the original.
    if (copy.size <= maxBytes) return new File([copy], `${file.name.replace(/\.\w+$/, "")}-reduced.jpg`, copy);
  }
  throw new RangeError("no space is left");
}

input.addEventListener("change", (event) => {
  if (!event.isTrusted && [...input.files].some((file) => copies.has(file))) return;
  offer.hidden = ![...input.files].some(isPhoto);
  say("");
});

offer.querySelector("button").addEventListener("click", async () => {
  const files = [...input.files];
  const others = files.filter((file) => !isPhoto(file)).reduce((sum, file) => sum + file.size, 0);
  const share = (Number(input.dataset.maxBytes) - others) / files.filter(isPhoto).length;
  const result = [];
  try {
    for (const file of files) result.push(isPhoto(file) ? await shrunk(file, share) : file);
  } catch {
    return say("not-shrunk");
  }
  for (const file of result) copies.add(file);
  setFiles(input, result);
  say("shrunk");
});
