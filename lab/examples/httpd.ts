/**
 * Apache with PHP on a machine of the lab, port 8080: a page with the machine's name on it, the pages of an example, and a folder for uploads.
 *
 * Apache gives root up, so its pages are where everybody may read: on the machine's own /run, made anew at each boot.
 */
import type { Machine } from "../namespaces/machine.js";

const PAGES = "/run/www";

/** Its `boot` starts it; `pages`: files that it serves under their own names. */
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
