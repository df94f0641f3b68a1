/**
 * A proxy's agent remembers the loaded certificate that expires first, because its file may be replaced before the next
 * reload. Commit 84332516 nested that certificate in `loaded`.
 */
interface CertificateRecord<Certificate> {
  readonly first?: Certificate | undefined;
}

export function migrateCertificateRecord<R extends CertificateRecord<unknown>>(
  saved: R & { readonly loaded?: CertificateRecord<R["first"]> },
): R {
  return saved.loaded ? { ...saved, first: saved.loaded.first } : saved;
}
