/**
 * Extracts real keepalived.conf files from published articles. The articles are not part of this project: set
 * CLASSIC_SETUPS to their directory.
 *
 * Some pages have lost their line breaks, which are restored before keywords and braces. Everything else is unchanged,
 * including comments and errors.
 */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import type { NodeFile } from "../../../../src/formats/keepalived/translation.js";

const ARTICLES = process.env.CLASSIC_SETUPS ?? path.resolve("..", "shared", "classic-setups");

export const skipWithoutArticles =
  !existsSync(ARTICLES) &&
  "optional: set CLASSIC_SETUPS to a copy of the articles with keepalived configurations; see CONTRIBUTING.md";

export interface ClassicSetup {
  readonly files: readonly NodeFile[];
  /** Script contents by path. */
  readonly scripts: Readonly<Record<string, string>>;
}

/** An HTTP proxy without failback, with a check script that restarts the proxy once. */
export function haproxyWithoutFailback(): ClassicSetup {
  const article = readArticle("000_9498c85bebec1f67.txt");
  const [active = "", backup = ""] = blocksAfter(article, /^# cat (?:\/etc\/keepalived\/)?keepalived\.conf$/);
  const [check = ""] = blocksAfter(article, /^# cat check_haproxy\.sh$/);
  return { files: nodeFiles(active, backup), scripts: { "/etc/keepalived/check_haproxy.sh": check } };
}

/** A MySQL proxy. HAProxy runs only on the node that holds the address. */
export function mysqlProxy(): ClassicSetup {
  const article = readArticle("001_4e09ad8710065734.txt");
  const catOutput = (file: string) =>
    [...article.matchAll(new RegExp(`# cat ${file} +(\\S.*?)(?=  root@|$)`, "gm"))].map(([, text = ""]) => text);
  const [active = "", backup = ""] = catOutput("/etc/keepalived/keepalived.conf");
  const scripts = ["start_haproxy.sh", "stop_keepalived.sh", "stop_haproxy.sh"].map((name) => {
    return [`/etc/keepalived/scripts/${name}`, (catOutput(name)[0] ?? "").replace(/ {2,}/g, "\n")];
  });
  return {
    files: nodeFiles(restoreLineBreaks(active, "  +"), restoreLineBreaks(backup, "  +")),
    scripts: Object.fromEntries(scripts),
  };
}

/** nginx with weighted checks, a maintenance file and e-mail notifications. */
export function nginxWithWeights(): ClassicSetup {
  const article = readArticle("002_15b3d38fa7bfbeb1.txt");
  const [active = "", backup = ""] = article.split("\n").filter((line) => line.startsWith("! Configuration File"));
  return { files: nodeFiles(restoreLineBreaks(active, " +"), restoreLineBreaks(backup, " +")), scripts: {} };
}

/** A tutorial with one instance, and snippets that add a second instance and a delay. */
export function severalInstances(): ClassicSetup & { readonly second: string; readonly delay: string } {
  const article = readArticle("004_c719a5d880f9ffee.txt");
  const between = (from: string, to: string) => article.split(`${from}\n`)[1]?.split(`\n${to}`)[0] ?? "";
  const active = between("主节点配置(/etc/keepalived/keepalived.conf):", "备用节点配置:");
  const backup = between("备用节点配置:", "通用配置");
  return {
    files: nodeFiles(active, backup),
    scripts: {},
    second: between("Keepalived多实例配置:", "HAProxy统计页面"),
    delay: between("Keepalived参数优化:", "场景特点"),
  };
}

function readArticle(name: string): string {
  return readFileSync(path.join(ARTICLES, name), "utf8");
}

function nodeFiles(active: string, backup: string): readonly NodeFile[] {
  return [
    { node: "lb1", file: "lb1/keepalived.conf", text: active },
    { node: "lb2", file: "lb2/keepalived.conf", text: backup },
  ];
}

/** The output of each matching command, up to the next command or the next line of the article's Chinese prose. */
function blocksAfter(article: string, command: RegExp): readonly string[] {
  const lines = article.split("\n");
  return lines.flatMap((line, index) => {
    if (!command.test(line)) return [];
    const rest = lines.slice(index + 1);
    const end = rest.findIndex((each) => /^# (cat|ls)\b|^[\u4e00-\u9fff]/.test(each));
    return [rest.slice(0, end < 0 ? undefined : end).join("\n")];
  });
}

const KEYWORDS = [
  ...[
    "global_defs",
    "notification_email",
    "notification_email_from",
    "smtp_server",
    "smtp_connect_timeout",
    "router_id",
  ],
  ...[
    "vrrp_mcast_group4",
    "vrrp_script",
    "script",
    "interval",
    "weight",
    "fall",
    "rise",
    "vrrp_instance",
    "state",
    "interface",
  ],
  ...["virtual_router_id", "priority", "advert_int", "nopreempt", "debug", "authentication", "auth_type", "auth_pass"],
  ...[
    "virtual_ipaddress",
    "track_script",
    "notify_master",
    "notify_backup",
    "notify_fault",
    "notify_stop",
    "chk_\\w+",
    "}",
  ],
].join("|");

/** `gap` is a pattern for the whitespace that replaced each line break. */
function restoreLineBreaks(text: string, gap: string): string {
  return text
    .replace(/\{ /g, "{\n")
    .replace(new RegExp(`(?<!vrrp_script)${gap}(?=(?:${KEYWORDS})(?:\\s|$))`, "g"), "\n")
    .replace(/\s+\}/g, "\n}");
}
