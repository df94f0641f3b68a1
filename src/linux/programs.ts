/**
 * Identifies the processes of a program on a host that has other users (proc(5)).
 *
 * A process chooses its own name and arguments, and any user can leave sudo blocked with root's user ids. Only the
 * executable and the real user id together prove what a process is. Neither read can be made to wait, whereas
 * /proc/PID/cmdline can: read that only after `runsProgram`.
 */

import { opendirSync, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename } from "node:path";

const SET_USER_ID = 0o4000;
/** A busy proxy has many thousands of descriptors, but it opens its listeners first. */
const MAX_DESCRIPTORS = 4096;
const SEARCH_MS = 50;

/** Returns whether the uid is root, or the user of this process, who can do anything that this process can. */
export function isRoot(uid: number): boolean {
  return uid === 0 || uid === process.geteuid?.();
}

/**
 * Returns whether the uid is root or a service account: below UID_MIN of login.defs(5), or in the range of systemd's
 * DynamicUser=.
 */
export function isSystemUser(uid: number): boolean {
  return isRoot(uid) || uid < 1000 || (uid >= 61184 && uid <= 65519);
}

/**
 * Returns whether the process runs `program`, which is the real path or the file name of an executable, for a real user
 * who passes `isUser`. A set-user-ID executable never counts, because any user can start it through a link of any name.
 */
export function runsProgram(pid: number, program: string, isUser: (uid: number) => boolean = isRoot): boolean {
  const path = executableOf(pid);
  if (path === undefined || (program.includes("/") ? path : basename(path)) !== program) return false;
  // The user comes first: another user's executable may be on a file system that never answers.
  const uid = userOf(pid);
  if (uid === undefined || !isUser(uid)) return false;
  return unlessGone(() => (statSync(`/proc/${pid}/exe`).mode & SET_USER_ID) === 0) ?? false;
}

/**
 * Returns all processes that pass `runsProgram`, including those in containers. Costs one system call per other
 * process.
 */
export function findProcesses(program: string, isUser: (uid: number) => boolean = isRoot): number[] {
  return listPids().filter((pid) => runsProgram(pid, program, isUser));
}

/**
 * Returns the path from which the process was started, even if an upgrade has replaced the file, or undefined if the
 * process is gone.
 */
export function executableOf(pid: number): string | undefined {
  return readLink(pid, "exe")?.replace(/ \(deleted\)$/, "");
}

/** Returns the real user id, or undefined if the process is gone. */
export function userOf(pid: number): number | undefined {
  // The kernel escapes a line feed in the name, which comes first, but not the other characters that end a line for `^`.
  const uid = /\nUid:\t(\d+)/.exec(readFile(pid, "status"))?.[1];
  return uid === undefined ? undefined : Number(uid);
}

/**
 * Returns the system service that contains the process. Cgroups below a service or a user's manager have arbitrary
 * names.
 */
export function unitOf(pid: number): string | undefined {
  return unitInCgroups(readFile(pid, "cgroup"), readFile(1, "cgroup"));
}

/**
 * Returns the result of `unitOf` from the contents of /proc/PID/cgroup (cgroups(7)). The kernel allows no line feed in
 * a cgroup's name.
 */
export function unitInCgroups(ofProcess: string, ofInit: string): string | undefined {
  // systemd's own scope shows which hierarchy it manages, and where its tree begins in a container.
  const tops = ofInit.split("\n").flatMap((line) => /^(\d+:(?:name=systemd)?:.*)init\.scope$/.exec(line)?.[1] ?? []);
  const [names = []] = ofProcess
    .split("\n")
    .flatMap((line) => tops.filter((top) => line.startsWith(top)).map((top) => line.slice(top.length).split("/")));
  const unit = names.find((name) => !name.endsWith(".slice"));
  return unit?.endsWith(".service") && !unit.startsWith("user@") ? unit : undefined;
}

export function isInRootsContainer(pid: number): boolean {
  return isContainerCgroup(readFile(pid, "cgroup"));
}

/**
 * Returns whether /proc/PID/cgroup shows a container that Docker, Podman or Kubernetes runs for root. Users can name
 * cgroups only below their own manager, in user.slice.
 */
export function isContainerCgroup(text: string): boolean {
  const engines =
    /^(docker\/|libpod_parent\/|kubepods[./]|(system|machine)\.slice\/([^/]+\.(slice|service)\/)?(docker|libpod|nerdctl)-)/;
  return text.split("\n").some((line) => engines.test(/^\d+:[^:]*:\/(.*)$/.exec(line)?.[1] ?? ""));
}

/**
 * Returns whether the process has the same pid and network namespaces as this one, as opposed to being in a container.
 */
export function isOnHost(pid: number): boolean {
  return sharesNamespace(pid, "pid") && sharesNamespace(pid, "net");
}

export function sharesNamespace(pid: number, kind: "pid" | "net"): boolean {
  return readLink(pid, `ns/${kind}`) === readLink("self", `ns/${kind}`);
}

/** Returns the inodes of the sockets among the first 4,096 descriptors of a process. */
export function socketsOf(pid: number): Set<number> {
  return new Set(listDescriptors(pid).flatMap((descriptor) => socketAt(pid, descriptor) ?? []));
}

/**
 * Returns the first 4,096 descriptors of a process. It may have a million, so the rest of the directory is not read.
 */
export function listDescriptors(pid: number): number[] {
  using directory = unlessGone(() => opendirSync(`/proc/${pid}/fd`));
  const descriptors: number[] = [];
  while (descriptors.length < MAX_DESCRIPTORS) {
    const entry = unlessGone(() => directory?.readSync());
    if (!entry) break;
    descriptors.push(Number(entry.name));
  }
  return descriptors;
}

/** Returns the inode of the socket that a descriptor refers to, or undefined for any other file. */
export function socketAt(pid: number, descriptor: number): number | undefined {
  const inode = /^socket:\[(\d+)\]$/.exec(readLink(pid, `fd/${descriptor}`) ?? "")?.[1];
  return inode === undefined ? undefined : Number(inode);
}

/**
 * Returns a process that has the socket open, for use in messages. Gives up after 50 ms of processor time. Processes
 * that belong to the socket's user are tried first, and among those the newest.
 */
export function findSocketOwner({ inode, uid }: { readonly inode: number; readonly uid: number }): number | undefined {
  const start = process.cpuUsage();
  const isLate = () => {
    const { user, system } = process.cpuUsage(start);
    return user + system > 1000 * SEARCH_MS;
  };
  const others: number[] = [];
  for (const pid of listPids().reverse()) {
    if (isLate()) return undefined;
    if (statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid !== uid) others.push(pid);
    else if (socketsOf(pid).has(inode)) return pid;
  }
  // A server may have changed its user after it created the socket.
  return others.find((pid) => !isLate() && socketsOf(pid).has(inode));
}

export function listPids(): number[] {
  return readdirSync("/proc")
    .map(Number)
    .filter(Number.isInteger)
    .sort((a, b) => a - b);
}

function readLink(pid: number | "self", name: string): string | undefined {
  return unlessGone(() => readlinkSync(`/proc/${pid}/${name}`));
}

function readFile(pid: number, name: string): string {
  return unlessGone(() => readFileSync(`/proc/${pid}/${name}`, "latin1")) ?? "";
}

/**
 * Returns the result of `read`, or undefined on an error, because a user can cause many, such as ENAMETOOLONG. Only our
 * own lack of resources is thrown: it must not hide a process.
 */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (["EMFILE", "ENFILE", "ENOMEM"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    return undefined;
  }
}
