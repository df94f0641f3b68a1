/** Hooks that read quorate-web's API. Paths are relative, so the page also works below a reverse proxy's prefix. */
import { useEffect, useState } from "preact/hooks";
import type { Incident } from "../../status/incidents/incident.js";
import type { Overview } from "../../status/overview/schema.js";

/** The server repeats its last event every 5 seconds. A server that lost power closes no connection. */
const SILENCE_TIMEOUT_MS = 12_000;
const RETRY_MS = 2000;

/** During an outage, `overview` and `incidents` are the last ones received. */
export interface Stream {
  readonly overview?: Overview;
  readonly incidents: readonly Incident[];
  /** When the data was last known to be current, by the browser's clock. */
  readonly receivedAt?: number;
  readonly outage?: { readonly of: "server" | "daemon"; readonly error?: string };
}

type StreamEvent = { connected: true; overview: Overview; incidents: Incident[] } | { connected: false; error: string };

/**
 * Returns the URL of an API path. Unlike the document's base URL, `location` has no user name and password, which
 * `fetch` would refuse.
 */
function apiUrl(path: string): URL {
  return new URL(`api/v1/${path}`, location.origin + location.pathname);
}

export function useStream(): Stream {
  const [stream, setStream] = useState<Stream>({ incidents: [] });
  useEffect(() => {
    let source: EventSource;
    let timer: number | undefined;
    const schedule = (action: () => void, delayMs: number) => {
      clearTimeout(timer);
      timer = window.setTimeout(action, delayMs);
    };
    // EventSource does not retry after an HTTP error, so every failure gets a new one.
    const reconnect = () => {
      source.close();
      setStream((last) => ({ ...last, outage: { of: "server" } }));
      schedule(connect, RETRY_MS);
    };
    const connect = () => {
      source = new EventSource(apiUrl("stream"));
      source.onerror = reconnect;
      source.onmessage = ({ data }) => {
        schedule(reconnect, SILENCE_TIMEOUT_MS);
        const event: StreamEvent = JSON.parse(data);
        if (event.connected)
          setStream({ overview: event.overview, incidents: event.incidents, receivedAt: Date.now() });
        else setStream((last) => ({ ...last, outage: { of: "daemon", error: event.error } }));
      };
      schedule(reconnect, SILENCE_TIMEOUT_MS);
    };
    connect();
    return () => {
      source.close();
      clearTimeout(timer);
    };
  }, []);
  return stream;
}

export interface Answer<T> {
  readonly data?: T;
  readonly error?: string;
}

/**
 * Fetches a document, and again whenever `version` changes; not at all while it is undefined. The previous answer stays
 * meanwhile, so that the keyboard focus is not lost. Failed requests are retried.
 */
export function useDocument<T>(path: string, version: string | undefined): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>({});
  useEffect(() => {
    if (version === undefined) return undefined;
    let isCurrent = true;
    let timer: number | undefined;
    const load = async () => {
      try {
        const response = await fetch(apiUrl(path), { signal: AbortSignal.timeout(30_000) });
        const body = await response.json();
        if (!response.ok) throw new Error(body.error);
        if (isCurrent) setAnswer({ data: body });
      } catch (error) {
        if (!isCurrent) return;
        setAnswer((last) => ({ ...last, error: (error as Error).message }));
        timer = window.setTimeout(load, RETRY_MS);
      }
    };
    void load();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [path, version]);
  return answer;
}

/** Changes every `intervalMs` while the page is visible, so that a hidden tab causes no requests. */
export function useTick(intervalMs: number): string {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const timer = window.setInterval(() => document.hidden || setCount((last) => last + 1), intervalMs);
    return () => clearInterval(timer);
  }, [intervalMs]);
  return String(count);
}
