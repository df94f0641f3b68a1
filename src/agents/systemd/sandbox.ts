/** Selects the settings that take rights from a service, so that another unit can get the same (systemd.exec(5)). */

const words = (text: string) => text.trim().split(/\s+/);

/** Settings that restrict a service. `systemd-run --property` accepts the values that `systemctl show` prints. */
const RESTRICTIONS = words(`
  ProtectSystem ProtectHome ProtectProc ProcSubset ProtectClock ProtectHostname ProtectControlGroups
  ProtectKernelTunables ProtectKernelModules ProtectKernelLogs
  PrivateTmp PrivateDevices PrivateNetwork PrivateIPC PrivateUsers PrivateMounts NetworkNamespacePath IPCNamespacePath
  ReadOnlyPaths InaccessiblePaths NoExecPaths TemporaryFileSystem BindReadOnlyPaths
  CapabilityBoundingSet NoNewPrivileges AppArmorProfile SELinuxContext SmackProcessLabel
  SystemCallFilter SystemCallArchitectures RestrictAddressFamilies RestrictFileSystems RestrictNamespaces
  RestrictRealtime RestrictSUIDSGID LockPersonality MemoryDenyWriteExecute DevicePolicy IPAddressDeny`);
/** Settings that only adjust or relax a restriction. */
const ALLOWANCES = words(`
  ReadWritePaths ExecPaths BindPaths DeviceAllow IPAddressAllow SystemCallErrorNumber Group SupplementaryGroups UMask`);
/** Settings for writable directories. They are not copied, because systemd would change or remove the directories. */
const DIRECTORY_PARENTS = new Map([
  ["RuntimeDirectory", "/run"],
  ["StateDirectory", "/var/lib"],
  ["CacheDirectory", "/var/cache"],
  ["LogsDirectory", "/var/log"],
  ["ConfigurationDirectory", "/etc"],
]);
/** `~` is an empty list of denials. The number is the default of SystemCallErrorNumber. */
const DEFAULT_VALUES = ["", "no", "default", "all", "auto", "~", "2147483646"];
/** Debian's haproxy.service mounts the log socket in the chroot. That mount restricts nothing. */
const ONLY_LOG_SOCKET = /^\/dev\/log:\S+$/;

export const SANDBOX_PROPERTIES = [...RESTRICTIONS, ...ALLOWANCES, ...DIRECTORY_PARENTS.keys()];

/**
 * Returns the sandbox of a unit as `NAME=VALUE` settings, or an empty list if it has none. `shown` is the output of
 * `systemctl show` for SANDBOX_PROPERTIES. `capabilityCount` is the number of capabilities that the kernel knows.
 */
export function parseSandbox(shown: string, capabilityCount: number): string[] {
  const settings = [...shown.matchAll(/^(\w+)=(.*)$/gm)]
    .map(([, name = "", value = ""]) => ({ name, value }))
    .filter(({ name, value }) => {
      if (name === "CapabilityBoundingSet") return words(value).length < capabilityCount;
      return !DEFAULT_VALUES.includes(value) && !ONLY_LOG_SOCKET.test(value);
    });
  if (!settings.some(({ name }) => RESTRICTIONS.includes(name))) return [];
  return settings.flatMap(({ name, value }) => {
    const parent = DIRECTORY_PARENTS.get(name);
    return parent ? words(value).map((directory) => `BindPaths=-${parent}/${directory}`) : `${name}=${value}`;
  });
}
