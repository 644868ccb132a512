/**
 * Ends the program on a Node that is too old. `main.ts` imports this first and the build turns it into old syntax,
 * because an old Node would fail on anything newer with a stack trace.
 */

/** The oldest Node that works, such as `26`. The build takes it from `engines` in package.json. */
declare const __ETCDSCOPE_OLDEST_NODE__: string;

const [oldestMajor = 0, oldestMinor = 0] = __ETCDSCOPE_OLDEST_NODE__.split('.').map(Number);
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

if (major < oldestMajor || (major === oldestMajor && minor < oldestMinor)) {
  process.stderr.write(
    `etcdscope needs Node ${__ETCDSCOPE_OLDEST_NODE__} or newer, but this is Node ${process.versions.node}: install a newer ` +
      'Node, or use the etcdscope executable that needs none (the README says how to get it)\n',
  );
  process.exit(1);
}
