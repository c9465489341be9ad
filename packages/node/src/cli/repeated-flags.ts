import type { Command } from "commander";

/** The flags whose values a user may expect to add up. */
const OF_SEVERAL = /-urls$|-ca-file$|-allowed-|^(cacert|config-file|cors|endpoints|initial-cluster|log-outputs)$/;

/** Lets `program` and all its commands warn of a value that a later one replaces. */
export function warnOfRepeatedFlags(program: Command): void {
  const commands = [program];
  for (const command of commands) {
    for (const inner of command.commands) commands.push(inner);
    for (const name of command.options.map((option) => option.name()).filter((one) => OF_SEVERAL.test(one))) {
      let before: string | null = null;
      command.on(`option:${name}`, (value: string) => {
        if (before !== null && before !== value)
          process.stderr.write(`quorate: warning: only the last --${name} counts, so "${before}" is ignored.\n`);
        before = value;
      });
    }
  }
}
