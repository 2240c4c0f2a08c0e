/** The issuer of a realm. Keycloak leaves the default port out. This module works in browsers. */
export function keycloakIssuer(publicUrl: string, realm: string): string {
  return `${publicUrl.replace(/:443$/, '')}/realms/${realm}`;
}
