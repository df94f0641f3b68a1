/** Recognizes the files that another program maintains on each node. A rollout would undo that program's work. */

export interface Maintainer {
  readonly paths: RegExp;
  readonly reason: string;
  /** A new node gets the file by installing its packages. */
  readonly isPackage?: true;
}

const MAINTAINERS: readonly Maintainer[] = [
  { paths: /\/(letsencrypt|certbot)\//, reason: "maintained by certbot" },
  {
    paths:
      /\/\.?(acme|acme\.sh|acmed|acmetool|uacme|dehydrated|lego|getssl|caddy)\/|^\/(etc\/apache2|etc\/httpd\/state|var\/lib\/httpd)\/md\//,
    reason: "maintained by an ACME client",
  },
  { paths: /\.ocsp$/, reason: "an OCSP response, which another program renews" },
  {
    paths: /^\/etc\/(ssl\/(certs\/ca-certificates\.crt|cert\.pem)$|pki\/(ca-trust\/|tls\/certs\/ca-bundle))/,
    reason: "the system's bundle of certificate authorities",
    isPackage: true,
  },
  {
    paths: /^\/(usr\/(?!local\/)|lib(64)?\/|snap\/|nix\/|etc\/mime\.types$)|\/ssl-cert-snakeoil\.(pem|key)$/,
    reason: "installed by a package",
    isPackage: true,
  },
  { paths: /\.so$/, reason: "a module, which must match the installed program" },
  { paths: /^\/var\/lib\/GeoIP\//, reason: "maintained by geoipupdate" },
  { paths: /^(\/var)?\/run\//, reason: "created at run time" },
];

/** Returns the program that maintains any of the paths, which are names of one file. Undefined if none is known. */
export function findMaintainer(...names: readonly string[]): Maintainer | undefined {
  return MAINTAINERS.find(({ paths }) => names.some((name) => paths.test(name)));
}
