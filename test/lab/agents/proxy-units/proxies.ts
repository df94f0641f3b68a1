/** Debian's three proxies, each with a site that passes HTTP and HTTPS to the backend servers. */

/** Holds the key too. */
export const CERTIFICATE = "/etc/ssl/private/site.pem";

export interface DebianProxy {
  readonly agent: "haproxy" | "nginx" | "httpd";
  /** The name of the unit, the package and the logrotate file. */
  readonly unit: string;
  readonly siteFile: string;
  /** Returns the text to append to `siteFile`. The responses have the header `X-Edition: edition-0`. */
  site(web1: string, web2: string): string;
  /** A script that runs before the first start. */
  readonly preparation: string;
  /** Absent if the proxy logs to the journal. */
  readonly accessLog?: string;
  /** The settings with which the unit runs without root. */
  readonly withoutRoot: string;
}

export const HAPROXY: DebianProxy = {
  agent: "haproxy",
  unit: "haproxy",
  siteFile: "/etc/haproxy/haproxy.cfg",
  site: (web1, web2) => `
listen app
  bind :80
  bind :443 ssl crt ${CERTIFICATE}
  http-response set-header X-Edition edition-0
  balance roundrobin
  server web1 ${web1}
  server web2 ${web2}
`,
  preparation: "",
  withoutRoot: `User=haproxy
Environment=PIDFILE=/run/haproxy/pid "EXTRAOPTS=-S /run/haproxy/master.sock"
ExecStartPre=+/bin/sh -c 'rm -f /run/haproxy/*; sed -i /chroot/d /etc/haproxy/haproxy.cfg'`,
};

export const NGINX: DebianProxy = {
  agent: "nginx",
  unit: "nginx",
  siteFile: "/etc/nginx/conf.d/site.conf",
  site: (web1) => `server {
  listen 80;
  listen 443 ssl;
  ssl_certificate ${CERTIFICATE};
  ssl_certificate_key ${CERTIFICATE};
  add_header X-Edition edition-0;
  location / { proxy_pass http://${web1}; proxy_buffering off; }
}
`,
  preparation: "systemctl disable --now haproxy; rm /etc/nginx/sites-enabled/default",
  accessLog: "/var/log/nginx/access.log",
  withoutRoot: `User=www-data
RuntimeDirectory=nginx
PIDFile=/run/nginx/pid
ExecStartPre=
ExecStartPre=+/bin/sh -c 'chown www-data /var/log/nginx/*; sed -i s,/run/nginx.pid,/run/nginx/pid, /etc/nginx/nginx.conf'`,
};

export const APACHE: DebianProxy = {
  agent: "httpd",
  unit: "apache2",
  siteFile: "/etc/apache2/sites-enabled/site.conf",
  site: (web1) => `ServerName site
Header set X-Edition edition-0
ProxyPass / http://${web1}/ flushpackets=on disablereuse=on
<VirtualHost *:443>
  SSLEngine on
  SSLCertificateFile ${CERTIFICATE}
</VirtualHost>
`,
  preparation: "systemctl disable --now haproxy; a2enmod headers proxy_http ssl",
  accessLog: "/var/log/apache2/access.log",
  withoutRoot: `User=www-data
ExecStartPre=+/bin/chown -R www-data /var/log/apache2 /run/apache2`,
};
