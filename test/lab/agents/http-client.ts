import { get } from "node:http";

/** Fetches the URL over a new connection and returns the body. */
export function httpGet(url: string, signal?: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const request = get(url, { agent: false, signal }, (response) => {
      response.setEncoding("utf8").on("error", reject);
      let body = "";
      response.on("data", (text: string) => {
        body += text;
      });
      response.on("end", () => resolve(body));
    });
    request.on("error", reject);
  });
}
