"use strict";

const reference = document.getElementById("reference");
const slug = (text) => text.toLowerCase().replaceAll(" ", "-");

window.Scalar.createApiReference(reference, {
  url: reference.dataset.document,
  // The content security policy allows requests only to this host, which also serves the API.
  servers: [{ url: window.location.origin }],
  proxyUrl: "",
  persistAuth: false,
  withDefaultFonts: false,
  telemetry: false,
  agent: { disabled: true },
  mcp: { disabled: true },
  showDeveloperTools: "never",
  hideClientButton: true,
  // Each operation shows its schemas. As entries of their own, they crowd the operations out of a search.
  hideModels: true,
  // On localhost, Scalar advertises its vendor's SDK service, and has no option against it.
  customCss: ".generate-sdk-button, button[aria-haspopup=dialog].scalar-button-gradient { display: none !important }",
  hideDarkModeToggle: true,
  // This copy of the document has keywords for the search. The page links to the one without.
  documentDownloadType: "none",
  showOperationId: true,
  generateTagSlug: ({ name }) => slug(name),
  generateOperationSlug: ({ operationId }) => operationId,
});
