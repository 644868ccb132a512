/**
 * Prepares a checkout for its npm scripts: it installs the packages in the lock file, generates the codecs,
 * and with `--build` builds the program. `--portable` is passed on to `build.mjs`. It is plain JavaScript
 * without packages, because it runs first, and on any version of Node.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { isRunByOwnNpm, replaceLinkToClone, runNpm } from './build/npm.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const stamp = path.join(root, 'node_modules', '.etcdscope-lock-hash');
const lockFile = path.join(root, 'package-lock.json');

function check(command, { status, signal, error }) {
  if (status !== 0) {
    const reason = error?.message ?? `exit code ${status ?? signal}`;
    process.stderr.write(
      `setup: \`${command}\` failed (${reason}); fix what it reports above and run it again\n`,
    );
    process.exit(1);
  }
}

function run(command, ...args) {
  const options = { cwd: root, stdio: ['ignore', 2, 2], shell: process.platform === 'win32' };
  check([command, ...args].join(' '), spawnSync(command, args, options));
}

function installedVersion(location) {
  const file = path.join(root, location, 'package.json');
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).version : undefined;
}

/**
 * Checks whether npm has just installed the packages in the lock file, as it does before it runs `prepare`.
 */
function isInstalledByNpm() {
  // npm writes this file when an installation is complete.
  if (!existsSync(path.join(root, 'node_modules', '.package-lock.json'))) {
    return false;
  }
  const wanted = Object.entries(JSON.parse(readFileSync(lockFile, 'utf8')).packages);
  return wanted.every(
    ([location, { version, optional }]) =>
      location === '' || optional === true || installedVersion(location) === version,
  );
}

function installPackages() {
  const lockHash = createHash('sha256').update(readFileSync(lockFile)).digest('hex');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lockHash) {
    return;
  }
  if (!isInstalledByNpm()) {
    process.stderr.write('setup: installing packages (once per lock file)\n');
    check('npm ci', runNpm('ci'));
  }
  writeFileSync(stamp, lockHash);
}

/**
 * Returns the Node that the project installs, or this one if npm was not allowed to run the script that
 * installs it.
 */
function projectNode() {
  const node = path.join(root, 'node_modules', '.bin', 'node');
  if (spawnSync(node, ['--version'], { shell: process.platform === 'win32' }).status === 0) {
    return node;
  }
  const { engines } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  if (Number.parseInt(process.versions.node, 10) < Number(engines.node.replace('>=', ''))) {
    process.stderr.write(
      `setup: npm did not complete the installation of the package \`node\`, and this is Node ${process.versions.node}: ` +
        `allow that package's scripts (npm help install-scripts), or use Node ${engines.node.replace('>=', '')} or newer\n`,
    );
    process.exit(1);
  }
  return process.execPath;
}

if (!isRunByOwnNpm()) {
  installPackages();
  const node = projectNode();
  run(node, '--import', 'tsx/esm', 'scripts/generate-proto.ts');
  if (process.argv.includes('--build')) {
    run(node, 'scripts/build.mjs', ...process.argv.filter((argument) => argument === '--portable'));
  }
  replaceLinkToClone();
}
