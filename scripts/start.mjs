/**
 * `npm start` opens the inspector on a local demo cluster. `npm start -- WORDS` runs `etcdscope WORDS`, so
 * that a clone is enough to inspect a cluster, with any version of Node. Flags of `etcdscope local` go to the
 * demo cluster.
 */
import { fileURLToPath } from 'node:url';

const words = process.argv.slice(2);
const isForDemo = words.length === 0 || /^--(demo|data-dir|members|read-only)\b/u.test(words[0]);
// Drills need three members. A kept data directory may have been made for one.
const members = words.some((word) => /^--(data-dir|members)\b/u.test(word)) ? [] : ['--members', '3'];
const program = fileURLToPath(new URL('../dist/etcdscope.mjs', import.meta.url));
process.argv = [process.execPath, program, ...(isForDemo ? ['local', '--demo', ...members] : []), ...words];
await import('../dist/etcdscope.mjs');
