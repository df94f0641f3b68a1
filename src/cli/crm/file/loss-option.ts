/** For the commands that roll out files to a running service. `readCanaryOptions` reads it. */
export const ACCEPT_LOSS_OPTION = {
  flags: "--accept-loss <loss...>",
  summary: "Do not roll back for this intended loss, such as port:80. Everything else is still tested.",
};
