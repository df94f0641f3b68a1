/** Hooks that read quorate-web's API. Paths are relative, so the page also works below a reverse proxy's prefix. */
import { useContext, useEffect, useState } from "preact/hooks";
import type { Incident } from "../../status/incidents/incident.js";
import type { Overview } from "../../status/overview/schema.js";
import type { NamedAvailability } from "../schemas.js";
import { IsStale } from "./widgets.js";

/** The server writes every second. One that has lost power closes no connection, so only its silence shows that. */
const SILENCE_MS = 2500;
const RETRY_MS = 1500;
const TIMEOUT_MS = 30_000;
const STREAM_TIMEOUT_MS = 10_000;

/** During an outage, the other fields are the last ones received. */
export interface Stream {
  readonly overview?: Overview;
  readonly incidents: readonly Incident[];
  readonly availability: readonly NamedAvailability[];
  /** When the data was last known to be current, by the server's clock. */
  readonly time: number;
  readonly outage?: { readonly of: "server" | "daemon" | "token"; readonly error?: string } | undefined;
}

const NO_DATA: Stream = { incidents: [], availability: [], time: 0 };

/**
 * Returns the URL of an API path. Unlike the document's base URL, `location` has no user name and password, which
 * `fetch` would refuse.
 */
function apiUrl(path: string): URL {
  return new URL(`api/v1/${path}`, location.origin + location.pathname);
}

export function useStream(): Stream {
  const [stream, setStream] = useState(NO_DATA);
  useEffect(() => {
    let timer: number | undefined;
    const show = (update: Partial<Stream>) => {
      setStream((last) => ({ ...last, ...update }));
      clearTimeout(timer);
      if (!update.outage) timer = window.setTimeout(() => show({ outage: { of: "server" } }), SILENCE_MS);
    };
    followStream(show);
  }, []);
  return stream;
}

/**
 * Passes on the updates for as long as the page lives. A browser opens only six connections to a server, so the tabs
 * share one stream. The newest tab reads it for all, and another one takes over when that falls silent.
 */
function followStream(show: (update: Partial<Stream>) => void): void {
  const tabs = new BroadcastChannel(apiUrl("stream").href);
  let connection: AbortController | undefined;
  let timer: number | undefined;
  const reconnectIn = (delayMs: number) => {
    clearTimeout(timer);
    timer = window.setTimeout(connect, delayMs);
  };
  const publish = (update: Partial<Stream>, timeoutMs: number) => {
    show(update);
    tabs.postMessage({ update, openedAt: performance.timeOrigin });
    reconnectIn(timeoutMs);
  };
  const connect = async () => {
    connection?.abort();
    connection = new AbortController();
    const { signal } = connection;
    reconnectIn(STREAM_TIMEOUT_MS);
    const cause = await readStream(signal, (update) => publish(update, STREAM_TIMEOUT_MS)).catch(() => undefined);
    if (!signal.aborted) publish({ outage: { of: cause ?? "server" } }, RETRY_MS);
  };
  tabs.onmessage = ({ data }) => {
    show(data.update);
    if (data.openedAt <= performance.timeOrigin) return;
    connection?.abort();
    reconnectIn(RETRY_MS);
  };
  void connect();
}

/** Reads the stream until it ends, and returns the cause. EventSource would show neither the status nor the heartbeats. */
async function readStream(signal: AbortSignal, publish: (update: Partial<Stream>) => void) {
  const { ok, status, body } = await fetch(apiUrl("stream"), { signal });
  if (!ok || !body) return status === 401 ? "token" : "server";
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let update: Partial<Stream> = {};
  let rest = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const messages = (rest + chunk.value).split("\n\n");
    rest = messages.pop() ?? "";
    for (const message of messages) {
      if (message.startsWith(": ") && update.overview) update = { ...update, time: Number(message.slice(2)) };
      if (!message.startsWith("data: ")) continue;
      const { connected, error, ...data } = JSON.parse(message.slice("data: ".length));
      const time = Math.max(update.time ?? 0, data.overview?.time);
      update = connected ? { ...data, time, outage: undefined } : { outage: { of: "daemon", error } };
    }
    publish(update);
  }
  return "server";
}

export interface Answer<T> {
  readonly data?: T;
  readonly error?: string;
}

/**
 * Fetches a document again and again, unless the data is stale or the tab is hidden. The previous answer stays
 * meanwhile, so that the keyboard focus is not lost. The server computes an answer only once for each state.
 */
export function useDocument<T>(path: string, intervalMs = 1000): Answer<T> {
  const isPaused = useContext(IsStale);
  const [answer, setAnswer] = useState<Answer<T>>({});
  useEffect(() => {
    let isCurrent = !isPaused;
    const load = async () => {
      const response = await fetch(apiUrl(path), { signal: AbortSignal.timeout(TIMEOUT_MS) });
      const body = await response.json();
      if (!response.ok) throw new Error(body.error);
      if (isCurrent) setAnswer({ data: body });
    };
    const poll = async () => {
      if (!isCurrent) return;
      if (!document.hidden) await load().catch(({ message }) => setAnswer((last) => ({ ...last, error: message })));
      window.setTimeout(poll, intervalMs);
    };
    void poll();
    return () => {
      isCurrent = false;
    };
  }, [path, isPaused, intervalMs]);
  return answer;
}
