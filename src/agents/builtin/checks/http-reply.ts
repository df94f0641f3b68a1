/** Reads the reply to a GET request (RFC 9112). node:http would double the cost of a check. Text is Latin-1. */

export type HttpReply =
  | { readonly kind: "invalid" }
  /** `status` is known as soon as the header is complete. */
  | { readonly kind: "incomplete"; readonly status?: number }
  | { readonly kind: "complete"; readonly status: number; readonly body: string };

/** `text` is everything that has been received, and `hasEnded` says that the server has closed the connection. */
export function parseHttpReply(text: string, hasEnded: boolean): HttpReply {
  let [start, status, header] = [0, 100, ""];
  while (status < 200) {
    if (!"HTTP/1.".startsWith(text.slice(start, start + 7))) return { kind: "invalid" };
    const end = /\r?\n\r?\n/.exec(text.slice(start));
    if (!end) return { kind: "incomplete" };
    header = text.slice(start, start + end.index);
    start += end.index + end[0].length;
    status = Number(/^HTTP\/1\.\d ([1-9]\d\d)(?!\S)/.exec(header)?.[1]);
    if (Number.isNaN(status)) return { kind: "invalid" };
  }
  const body = status === 204 || status === 304 ? "" : readBody(header, text.slice(start), hasEnded);
  return body === undefined ? { kind: "incomplete", status } : { kind: "complete", status, body };
}

/** RFC 9112, section 6.3. */
function readBody(header: string, rest: string, hasEnded: boolean): string | undefined {
  if (/\ntransfer-encoding:[ \t]*chunked/i.test(header))
    return rest.endsWith("\r\n\r\n") ? joinChunks(rest) : undefined;
  const length = /\ncontent-length:[ \t]*(\d+)/i.exec(header)?.[1];
  if (length === undefined) return hasEnded ? rest : undefined;
  return rest.length >= Number(length) ? rest.slice(0, Number(length)) : undefined;
}

function joinChunks(text: string): string | undefined {
  const sizeLine = /([\da-f]{1,8})(?:[ \t;][^\n]*|\r)\n/iy;
  let body = "";
  for (let line = sizeLine.exec(text); line; line = sizeLine.exec(text)) {
    const size = Number.parseInt(line[1] ?? "", 16);
    if (size === 0) return body;
    body += text.slice(sizeLine.lastIndex, sizeLine.lastIndex + size);
    sizeLine.lastIndex += size + 2;
  }
  return undefined;
}
