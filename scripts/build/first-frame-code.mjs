/**
 * V8 takes about 10 ms a megabyte to load compiled code, and the first frame calls less than half of the functions
 * in its parts. So those parts get the code of a real start, and their other functions are compiled when called.
 */

import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';

/** Length of the checksum that `source/startup/compiled-code.ts` puts before the code that it saves. */
const sumBytes = 4;

/** Stands in for a terminal, and ends the program at its first frame, which is before it connects. */
const terminal = `
  Object.assign(process.stdin, { isTTY: true, setRawMode: () => process.stdin });
  Object.assign(process.stdout, { isTTY: true, columns: 120, rows: 40 });
  process.stdout.write = (text) => !text.includes('\\n') || process.exit(0);`;

/** The program saves its code after a second. On a busy machine, that is before it has loaded all parts. */
const saveOnlyAtExit = `
  const startTimer = setTimeout;
  globalThis.setTimeout = (run, ms, ...rest) => startTimer(run, ms >= 1000 ? 600000 : ms, ...rest);`;

/** Starts the built inspector in an empty home and on an empty host, and copies the code that it saves to `folder`. */
export async function writeFirstFrameCode(program, folder) {
  const home = mkdtempSync(path.join(tmpdir(), 'etcdscope-build-'));
  // Compiled code fits only the V8 flags that it was made with.
  const { NODE_OPTIONS } = process.env;
  try {
    await promisify(execFile)(
      process.execPath,
      [
        `--import=data:text/javascript,${encodeURIComponent(terminal + saveOnlyAtExit)}`,
        program,
        '--endpoints=etcd.invalid:2379',
      ],
      {
        env: { HOME: home, XDG_CACHE_HOME: home, ETCDSCOPE_ROOT: home, TERM: 'xterm-256color', NODE_OPTIONS },
      },
    );
    const saved = path.join(home, 'etcdscope', 'code');
    for (const file of readdirSync(saved)) {
      writeFileSync(path.join(folder, file), readFileSync(path.join(saved, file)).subarray(sumBytes));
    }
  } finally {
    rmSync(home, { recursive: true });
  }
}
