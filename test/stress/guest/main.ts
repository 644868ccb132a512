import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { campaignOptions } from '../../support/campaign-options.js';
import { Guest, installGuest } from '../../support/guest/guest.js';
import { releasedProgram } from '../../support/real-hosts/lab.js';
import { type Case, cases } from './cases.js';

const options = campaignOptions({
  command: 'npm run guest --',
  summary:
    'Makes the faults that only a kernel shows in a QEMU guest, and checks the headline and the advice of triage.',
  counts: {},
  texts: { case: 'the cases, separated by commas (default: all)' },
  switches: { master: 'use a kubeadm master in place of an etcd unit' },
  examples: ['--case hung-disk,frozen-unit', '--master'],
});

/** Runs triage on a terminal of 80×24. */
function readReport(guest: Guest, flags = ''): string {
  const line = `stty cols 80 rows 24; sudo NO_COLOR=1 etcdscope triage ${flags} 2>/dev/null`;
  return guest
    .ssh(`script -qec '${line}' /dev/null`)
    .stdout.replaceAll(/\r|\^@/gu, '')
    .trimEnd();
}

function play(guest: Guest, { fault, code, says, neverSays, check, remedy, proof }: Case): void {
  guest.reset(releasedProgram);
  guest.runAsRoot(fault);
  const report = readReport(guest);
  console.log(report.replaceAll(/^/gmu, '    '));
  const text = report.replaceAll(/\s+/gu, ' ');
  assert.equal(/\[([a-z-]+)\]/u.exec(text.split(/ host [✔✖▲–]/u)[0] ?? '')?.[1], code);
  assert.ok(
    report.split('\n').length <= (code === undefined ? 6 + (report.match(/^← /gmu)?.length ?? 0) : 22),
    'the report does not fit',
  );
  // Only --all has the steps that repair would take.
  const [full = ''] = readReport(guest, '--all').split(/\n(?=[✖▲○●•] )/u);
  for (const pattern of says) {
    assert.match(`${text} ${full.replaceAll(/\s+/gu, ' ')}`, pattern);
  }
  assert.doesNotMatch(text, neverSays ?? /^$/u);
  check?.(guest);
  if (remedy === 'repair') {
    console.log(guest.runAsRoot('etcdscope repair --yes 2>&1').replaceAll(/^/gmu, '    '));
  } else if (remedy !== undefined) {
    guest.runAsRoot(remedy === 'type' ? (full.match(/^ +sudo .*/gmu)?.join('\n') ?? 'false') : remedy.script);
  }
  guest.runAsRoot(
    `for attempt in {1..10}; do if ${proof ?? 'etcdctl put key value'}; then exit; fi; sleep 2; done; false`,
  );
}

assert.ok(existsSync(releasedProgram), `The guest needs ${releasedProgram}; npm run release makes it.`);
installGuest();
const kind = options.has('master') ? 'master' : 'unit';
const guest = new Guest(kind);
process.on('exit', () => guest.stop());
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => process.exit(1));
}
for (const name of options.text('case')?.split(',') ?? Object.keys(cases[kind])) {
  console.log(name);
  try {
    play(guest, cases[kind][name] ?? assert.fail('there is no such case'));
    console.log(`✔ ${name}`);
  } catch (error) {
    console.log(`✖ ${name}: ${String(error).slice(0, 3_000)}`);
    process.exitCode = 1;
  }
  // The cases block, so signals are handled only here.
  await setImmediate();
}
