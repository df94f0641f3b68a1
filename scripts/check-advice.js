/**
 * Fails if a template in src/ puts a value into a shell command without `shellQuote` or `shellLine`. It knows a command
 * by its first words, so it sees neither a program that PROGRAM lacks nor a command that is joined from several strings.
 */
import { readdirSync, readFileSync } from "node:fs";

/** "crm syntax" and "less than" are prose. */
const PROGRAM =
  /(?<![\w/.-])(crm (?!syntax)[a-z-]+|systemctl|journalctl|ch(own|mod|grp)|ip (link|address|route)|(namei|mkdir|rm|kill|ss|sbd) -\w+|sysctl|apt-get|openssl|less(?! than)|echo) /;
/** Punctuation before a space ends the command, except for the colon after a score. */
const ARGUMENTS = /([\w /=>&-]|[.:,](?! )|(?<=\d|inf):|\$\{shell(Quote|Line)\([^{}]*\})*/;
const UNQUOTED_VALUE = /\$\{(?!shell(Quote|Line)\()/;
const UNQUOTED_COMMAND = new RegExp(PROGRAM.source + ARGUMENTS.source + UNQUOTED_VALUE.source);

for (const name of readdirSync("src", { recursive: true }).filter((each) => /\.tsx?$/.test(each))) {
  for (const [index, line] of readFileSync(`src/${name}`, "utf8").split("\n").entries()) {
    const match = UNQUOTED_COMMAND.exec(line);
    if (!match) continue;
    const column = match.index + match[0].length + 1;
    console.error(
      `src/${name}:${index + 1}:${column}: a value in a command is not quoted: use shellQuote or shellLine`,
    );
    process.exitCode = 1;
  }
}
