/**
 * Opens the inspector on a real master in four states, as an operator does after ssh, and presses no key.
 * With ETCDSCOPE_SCREENS=DIRECTORY it tries all skins, and keeps each screen there as text and as terminal output.
 */

import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openCommand } from '../../../support/program/terminal.js';
import { readSeedArguments, reportSeed } from '../seed-process.js';
import { Transcript } from '../transcript.js';
import { noSpace } from './faults/space.js';
import { Master } from './master.js';
import { choosePlan } from './plan.js';

const { seed, program } = readSeedArguments();
const kept = process.env['ETCDSCOPE_SCREENS'];

const skins = kept === undefined ? ['no-color'] : ['no-color', 'dark', 'light'];
const sizes = [
  [80, 24],
  [120, 40],
] as const;

/** Waits until the first screen has all that is expected, at each size. */
async function expectScreens({ host }: Master, state: string, expected: readonly RegExp[]): Promise<void> {
  for (const skin of skins) {
    const look = skin === 'no-color' ? 'NO_COLOR=1' : `XDG_CONFIG_HOME=/root/${skin}`;
    host.write(`/root/${skin}/etcdscope/config.json`, JSON.stringify({ skin }));
    const command = host.enter(['etcdscope'], ['TERM=xterm-256color', look]);
    const terminal = openCommand('nsenter', command, { columns: 80, rows: 24 });
    for (const [columns, rows] of sizes) {
      terminal.resize(columns, rows);
      const wanted = [new RegExp(`^╭.{${columns - 2}}╮$`, 'mu'), ...expected];
      await terminal.until(`for ${wanted.join(' and ')}`, (screen) =>
        wanted.every((each) => each.test(screen)),
      );
      if (kept !== undefined) {
        await terminal.unsee(/checking|measuring|counting|so far|starting/u);
        writeFileSync(join(kept, `${state}-${columns}x${rows}-${skin}.txt`), `${terminal.screen()}\n`);
        writeFileSync(join(kept, `${state}-${columns}x${rows}-${skin}.ansi`), terminal.written());
      }
    }
    terminal.type('q');
    assert.equal(await terminal.exited, 0);
  }
}

async function play(): Promise<readonly string[]> {
  const plan = choosePlan(seed);
  const master = await Master.install(plan, program);
  await master.boot();
  // The fault NOSPACE writes to it.
  await master.api.send('POST', '/api/v1/namespaces', { metadata: { name: 'default' } });
  await master.api.call('POST', '/api/v1/namespaces/default/serviceaccounts', {
    metadata: { name: 'probe' },
  });
  await expectScreens(master, 'healthy', [
    // This master has no scheduler and no controller manager that work.
    /Overview ─ ○ no fault was found, but .* only partly checked/u,
    /Members ─ ● 1 of 1 responding/u,
    /Space ─ ● .* of 67\.1 MB quota/u,
    /p tail pods/u,
  ]);

  const trouble = await noSpace.cause({ master, plan });
  await expectScreens(master, 'no-space', [
    /❯etcd +✖ .*out of space.*⏎ what to do/su,
    /Overview ─ ✖ critical: etcd and Kubernetes/u,
    /Space ─ ✖ NOSPACE.*(?:old versions|free pages)/su,
  ]);
  await trouble.undo();

  await master.apiServer.crash();
  await expectScreens(master, 'api-server-killed', [
    /Overview ─ ✖ critical: Kubernetes/u,
    /[●○] etcd/u,
    /❯Kubernetes ✖ .*API server.*⏎ what to do/su,
  ]);

  await master.supervisor.crash();
  rmSync(master.host.locate('/etc/kubernetes/pki/etcd/server.key'));
  master.supervisor.boot();
  await expectScreens(master, 'etcd-down', [
    /❯etcd +✖ .*⏎ what to do/su,
    /server\.key/u,
    /Kubernetes ✖/u,
    /Members✖1/u,
  ]);
  return [];
}

await reportSeed(play(), new Transcript(), () => {});
