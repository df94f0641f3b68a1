/** Saves the terminal settings and returns a function that restores them, for use after the demo was killed. */
import { spawnSync } from "node:child_process";
import { LEAVE_SCREEN } from "./screen.js";

export function saveTerminal(): () => void {
  const settings = stty("-g");
  return () => {
    process.stdout.write(LEAVE_SCREEN);
    stty(settings);
  };
}

function stty(argument: string): string {
  const { stdout } = spawnSync("stty", [argument], { stdio: ["inherit", "pipe", "ignore"], encoding: "utf8" });
  return stdout.trim();
}
