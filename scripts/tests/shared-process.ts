/** Runs the test files in ETCDSCOPE_TEST_FILES in this process, and tells the parent process what each of them has cost. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { after, suite, test } from 'node:test';
import { pathToFileURL } from 'node:url';

const tickMs = 10;

/** On Linux, the time includes the child processes that have ended. */
function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  const stat = existsSync('/proc/self/stat') ? readFileSync('/proc/self/stat', 'utf8') : '';
  // These are cutime and cstime of proc(5).
  const [childUser = 0, childSystem = 0] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14).map(Number);
  return (user + system) / 1_000 + (childUser + childSystem) * tickMs;
}

let last = { ms: performance.now(), cpuMs: readCpuMs() };

/** Returns the time since the previous call. */
function takeLap(): typeof last {
  const before = last;
  last = { ms: performance.now(), cpuMs: readCpuMs() };
  return { ms: last.ms - before.ms, cpuMs: last.cpuMs - before.cpuMs };
}

const files = process.env['ETCDSCOPE_TEST_FILES']?.split('\n') ?? [];
delete process.env['ETCDSCOPE_TEST_FILES'];

// The runner starts the tests when all files are loaded, in the order in which they were defined.
for (const file of files) {
  await import(pathToFileURL(resolve(file)).href).catch((error: unknown) => {
    void test(`${file} loads`, () => Promise.reject(error));
  });
  const loading = takeLap();
  void suite(`the end of ${file}`, () => {
    after(() => {
      const { ms, cpuMs } = takeLap();
      process.send?.({ type: 'timed', name: file, ms: loading.ms + ms, cpuMs: loading.cpuMs + cpuMs });
    });
  });
}
