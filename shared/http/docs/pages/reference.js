"use strict";

const reference = document.getElementById("reference");
const dark = window.matchMedia("(prefers-color-scheme: dark)");

// The content security policy allows requests only to this host, which also serves the API.
function toThisHost(request) {
  const { pathname, search } = new URL(request.url, window.location.href);
  request.url = window.location.origin + pathname + search;
  return request;
}

function followColorScheme() {
  document.documentElement.classList.toggle("dark-mode", dark.matches);
}

followColorScheme();
dark.addEventListener("change", followColorScheme);

window.SwaggerUIBundle({
  url: reference.dataset.document,
  domNode: reference,
  deepLinking: true,
  defaultModelsExpandDepth: 0,
  displayRequestDuration: true,
  persistAuthorization: true,
  requestInterceptor: toThisHost,
  showExtensions: true,
  validatorUrl: null,
});
