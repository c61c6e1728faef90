// Servers word their messages for the command line too, but no page shows a command or a flag.

export const COMMAND =
  /(?:^|[\s"'`“„«(])(?:(?:meshpay|sudo|systemctl|journalctl) [a-z-]|--[a-z]{2})/;

/** Drops the sentences and clauses of a server's message that name a command or a flag. */
export function withoutCommands(message: string): string {
  if (!COMMAND.test(message)) return message;
  const clauses: string[] = message.match(/.+?(?:[.;]\s+|$)/gs) ?? [];
  const kept = clauses.filter((each) => !COMMAND.test(each)).join('');
  return kept && kept.replace(/[.;]?\s*$/, '.');
}
