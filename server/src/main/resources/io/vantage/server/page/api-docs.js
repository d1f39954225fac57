// Starts Swagger UI on /api/v1/docs. If the user is logged in to the web UI, "Try it out" sends that token.

import { token } from "./api.js";

const swaggerUi = window.SwaggerUIBundle({
  url: "/api/v1/openapi.json",
  dom_id: "#swagger-ui",
  deepLinking: true,
  docExpansion: "none", // With all operations open, the page is too long to find one.
  onComplete: () => {
    if (token()) swaggerUi.preauthorizeApiKey("token", token());
  },
});
