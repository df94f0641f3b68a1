/**
 * Apache with PHP on port 8080 of a lab machine. Serves the machine's name, an example's pages and an upload folder.
 *
 * Apache drops root privileges, so the pages are copied to the machine's world-readable /run at each boot.
 */
import type { Machine } from "../namespaces/machine.js";

const PAGES = "/run/www";

/** Makes the machine start Apache at boot. `pages` are files to serve under their base names. */
export function serveWithApache(machine: Machine, pages: readonly string[]): void {
  machine.boot = async () => {
    await machine.runOrFail(["install", "--directory", "--owner=www-data", `${PAGES}/images`]);
    await machine.runOrFail(["cp", ...pages, PAGES]);
    await machine.runOrFail(["tee", `${PAGES}/index.html`], { input: `${machine.name}\n` });
    await machine.runOrFail(["tee", "/run/httpd.conf"], { input: configuration(machine.name) });
    await machine.runOrFail(["apache2", "-f", "/run/httpd.conf"]);
  };
}

function configuration(name: string): string {
  const modules = ["mpm_event", "authz_core", "dir", "mime", "alias", "actions", "cgid"];
  return `ServerName ${name}
Listen 8080
PidFile /run/httpd.pid
ErrorLog /run/httpd.log
${modules.map((each) => `LoadModule ${each}_module /usr/lib/apache2/modules/mod_${each}.so`).join("\n")}
User www-data
Group www-data
DocumentRoot ${PAGES}
TypesConfig /etc/mime.types
ScriptSock /run/httpd.cgi
ScriptAlias /cgi-bin/ /usr/lib/cgi-bin/
AddHandler php .php
Action php /cgi-bin/php
`;
}
