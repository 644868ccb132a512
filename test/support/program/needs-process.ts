const commands: ReadonlySet<string> = new Set([
  // The drop-ins have their own start-up code.
  'ctl',
  'utl',
  // They are servers, or own servers until they exit.
  'node',
  'local',
  // They give their stdout to a child process.
  'lock',
  'elect',
  // They tell their own connections and locks from others by the process id.
  'top',
  'repair',
  // Only the build knows the version.
  'version',
  'manual',
]);

/** The debug log, the version, the files of the process, and the command that `watch` runs after `--`. */
const argumentPattern = /^--debug(?:=|$)|^--version$|\/dev\/(?:std|fd\/|tty)|\/proc\/self\/|^--$/u;

/** Node or the C library reads these variables, and `ETCDSCOPE_DEBUG` starts the debug log. */
const variablePattern = /^(?:NODE_|UV_|LD_|LC_|LANG$|OPENSSL_|TMPDIR$|ETCDSCOPE_DEBUG$)/u;

const isUtc = (): boolean => [0, 6].every((month) => new Date(2026, month).getTimezoneOffset() === 0);

/** True if a command line would behave differently in the test's process. */
export function needsProcess(
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
): boolean {
  // After a flag, any argument may be the name of the command.
  const names = args[0]?.startsWith('-') ? args : args.slice(0, 1);
  return (
    names.some((name) => commands.has(name)) ||
    args.some((argument) => argumentPattern.test(argument)) ||
    Object.keys(environment).some((name) => variablePattern.test(name)) ||
    environment['TZ'] !== 'UTC' ||
    !isUtc()
  );
}
