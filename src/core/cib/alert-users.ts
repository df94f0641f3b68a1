/** The accounts that alerts run as. An alert names its own with the meta-attribute `user`. */
import type { Alert, Configuration } from "./configuration.js";

/** The default account. The package creates it, and it has no rights in the cluster. */
export const ALERT_USER = "quorate-alert";

/** Pacemaker runs every alert as this user (Pacemaker Administration, "Writing an Alert Agent"). */
export const PACEMAKER_ALERT_USER = "hacluster";

/** Returns the key under which an applied file owns the user of an alert (applied-file/declarations.ts). */
export function alertUserKey({ id }: Alert): string {
  return `alerts/${id}/user`;
}

/** Returns the configuration with the result of `userOf`, if any, as the user of each alert that names none. */
export function fillAlertUsers(
  configuration: Configuration,
  userOf: (alert: Alert) => string | undefined,
): Configuration {
  const alerts = configuration.alerts?.map((alert) => {
    const user = alert.meta.user ?? userOf(alert);
    return user === undefined ? alert : { ...alert, meta: { ...alert.meta, user } };
  });
  return alerts ? { ...configuration, alerts } : configuration;
}

/**
 * Returns `loaded` with the users that its alerts have in `current`, where it names none. An alert that lost its user
 * would fail only at the next event. A user whose key the file has `declared` is not kept, because its removal is deliberate.
 */
export function keepAlertUsers(
  current: Configuration,
  loaded: Configuration,
  declared: ReadonlySet<string>,
): Configuration {
  const users = new Map(current.alerts?.map(({ id, meta }) => [id, meta.user]));
  return fillAlertUsers(loaded, (alert) => (declared.has(alertUserKey(alert)) ? undefined : users.get(alert.id)));
}
