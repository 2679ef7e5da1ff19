// Replaces the chosen photos with smaller copies. A copy has only the picture, without location or device data.

import { setFiles } from "./files.js";

const MAX_PIXELS = 2400 * 1800; // not a length, which would make a long screenshot unreadable
const SMALL_PHOTO_BYTES = 2 ** 20;

const copies = new WeakSet();
const isPhoto = (file) => file.type.startsWith("image/") && !copies.has(file);

async function shrunk(file, maxBytes) {
  const picture = await createImageBitmap(file);
  const canvas = document.createElement("canvas");
  const largest = Math.min(1, Math.sqrt(MAX_PIXELS / picture.width / picture.height));
  for (let scale = largest; scale > 0.02; scale *= 0.8) {
    [canvas.width, canvas.height] = [picture.width * scale, picture.height * scale];
    const context = canvas.getContext("2d");
    context.fillStyle = "white"; // JPEG has no transparency
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.drawImage(picture, 0, 0, canvas.width, canvas.height);
    const copy = await new Promise((done) => canvas.toBlob(done, "image/jpeg", 0.75));
    // The name tells the reader that this is not the original.
    if (copy.size <= maxBytes) return new File([copy], `${file.name.replace(/\.\w+$/, "")}-reduced.jpg`, copy);
  }
  throw new RangeError("no space is left");
}

/** Shrink each large JPEG as soon as it is chosen. One that cannot be read is sent as it is. */
function shrinkAtOnce(input) {
  const isLarge = (file) => file.type === "image/jpeg" && file.size > SMALL_PHOTO_BYTES;
  let queue = Promise.resolve(); // a phone has no memory for ten photos at a time

  async function replace(file) {
    if (![...input.files].includes(file)) return;
    const copy = await shrunk(file, SMALL_PHOTO_BYTES).catch(() => null);
    if (copy) setFiles(input, [...input.files].map((other) => (other === file ? copy : other)));
  }

  input.addEventListener("change", () => {
    for (const file of [...input.files].filter(isLarge)) queue = queue.then(() => replace(file));
  });
}

/** Show the offer to shrink the photos, so that they fit the limit of the input together. */
function shrinkOnRequest(input, offer) {
  const say = (id) => offer.querySelectorAll("[role=status] p").forEach((one) => (one.hidden = one.id !== id));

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
}

const offer = document.getElementById("shrinking");
if (offer) shrinkOnRequest(document.querySelector("input[type=file]"), offer);
else document.querySelectorAll("input[type=file]").forEach(shrinkAtOnce);
