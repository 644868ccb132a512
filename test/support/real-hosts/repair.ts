/** Shared code of the scenarios of `repair`. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { skip } from '../etcd/etcd-binaries.js';
import { eventuallySucceeds } from '../eventually.js';
import type { SeededRandom } from '../seeded-random.js';
import type { LabKind } from './kinds.js';
import { findLabObstacle, hostTimeoutScale, Lab, type RealHost, releasedProgram } from './lab.js';

/** Boots hosts that end with the test. Undefined if the test is skipped. */
export async function startHosts(
  t: TestContext,
  count: number,
  kind?: Pick<LabKind, 'installLayer'>,
): Promise<Lab | undefined> {
  const program = process.env['ETCDSCOPE_PROGRAM'] ?? releasedProgram;
  const obstacle = findLabObstacle(program);
  if (obstacle !== undefined) {
    skip(t, obstacle);
    return undefined;
  }
  const lab = await Lab.start(count, program, kind?.installLayer?.());
  t.after(() => lab.stop());
  return lab;
}

/** Cuts the power, and waits until the services have started. */
export async function reboot(host: RealHost, address = host.presentAddress): Promise<void> {
  await host.cutPower();
  await host.up(address);
  // The kubelet exits if the runtime is not ready yet, and systemd starts it again after 10 s.
  const isSettled = `! systemctl is-enabled kubelet || ! systemctl is-enabled containerd ||
    sudo journalctl -b -u kubelet | grep -qE 'Started kubelet"|bootstrap kubeconfig'`;
  await eventuallySucceeds(`${host.name} has booted`, () => host.run(isSettled), hostTimeoutScale);
}

export async function listFindingCodes(host: RealHost): Promise<readonly string[]> {
  const { stdout } = await host.ssh('sudo etcdscope triage --kubernetes -o json');
  return (JSON.parse(stdout) as { findings: { code: string }[] }).findings.map(({ code }) => code);
}

/** Waits until triage has one of these findings, because the kubelet reacts with a delay. */
export const waitForFinding = (host: RealHost, code: RegExp): Promise<void> =>
  eventuallySucceeds(
    `triage reports ${code}`,
    async () => assert.match((await listFindingCodes(host)).join(' '), code),
    hostTimeoutScale,
  );

export const waitUntilEnded = (host: RealHost, program: string): Promise<string> =>
  eventuallySucceeds(`${program} has ended`, () => host.run(`! pidof ${program}`), hostTimeoutScale);

/** Typed commands end before etcd has started. */
export const waitUntilServing = (host: RealHost): Promise<string> =>
  eventuallySucceeds(`${host.name} serves`, () => host.run('sudo etcdscope health'), hostTimeoutScale);

/** Runs `repair`, which must succeed and leave no journal. @returns its output */
export async function runRepair(host: RealHost, flags = ''): Promise<string> {
  const output = await host.run(`sudo etcdscope repair --yes ${flags} 2>&1`);
  assert.ok(!(await listFindingCodes(host)).includes('repair-unfinished'), output);
  // The API server must be ready as soon as the command has ended.
  await host.run(
    `! test -e /etc/kubernetes || kubectl --server https://${host.presentAddress}:6443 get --raw /readyz`,
  );
  return output;
}

async function readPlan(host: RealHost, flags: string) {
  const plan = await host.run(`sudo etcdscope repair --dry-run -o json ${flags}`);
  const { happens, sameAs } = JSON.parse(plan) as { happens: string[]; sameAs: string[] };
  return { steps: happens.filter((line) => /^\d+\. /u.test(line)), commands: sameAs };
}

/** Runs `repair --yes`, which must refuse before its first step. @returns its output */
export async function assertNothingDone(host: RealHost, flags = ''): Promise<string> {
  const { code, stdout } = await host.ssh(`sudo etcdscope repair --yes ${flags} 2>&1`);
  assert.equal(code, 1, stdout);
  assert.doesNotMatch(stdout, /^step \d+ of/mu);
  return stdout;
}

/** Asserts that `--yes` is not enough for the plan, and that the refusal says what is. @returns its output */
export async function assertDoubted(host: RealHost, flags = ''): Promise<string> {
  const output = await assertNothingDone(host, flags);
  assert.ok(output.includes(`--confirm ${host.name}`), output);
  return output;
}

interface Operator {
  readonly t: TestContext;
  readonly random: SeededRandom;
}

/** Starts the repair on a terminal, and runs `command` when a random step begins. */
async function interrupt(
  { t, random }: Operator,
  host: RealHost,
  flags: string,
  command: string,
): Promise<void> {
  const { steps } = await readPlan(host, flags);
  const step = random.pick(steps);
  t.diagnostic(`interrupted at step ${step}`);
  await host.ssh(
    `script -qfc ${JSON.stringify(`sudo etcdscope repair --yes ${flags}`)} /dev/null </dev/null |
      { grep -qm1 'step ${Number.parseInt(step, 10)} of .* …' && ${command}; }`,
  );
}

async function resume(host: RealHost, flags: string): Promise<string> {
  await eventuallySucceeds(
    'the repair has ended',
    () => host.run('sudo flock -n /run/etcdscope-repair.lock true'),
    hostTimeoutScale,
  );
  assert.ok((await listFindingCodes(host)).includes('repair-unfinished'));
  return runRepair(host, flags);
}

/** Types the commands of the dry run. After a comment that says to wait, a command is typed until it works. */
async function typeCommands(host: RealHost, flags: string): Promise<string> {
  const { commands } = await readPlan(host, flags);
  const shown = await host.run(`sudo etcdscope repair --dry-run ${flags}`);
  for (const [index, line] of commands.entries()) {
    // There is no terminal on which to confirm.
    const typed = line.replace(/^sudo \S*etcdscope .*/u, '$& --yes');
    await (commands[index - 1]?.startsWith('#')
      ? eventuallySucceeds(line, () => host.run(typed), hostTimeoutScale)
      : host.run(typed));
  }
  return shown;
}

const ways = {
  run: (_: Operator, host: RealHost, flags: string) => runRepair(host, flags),
  type: (_: Operator, host: RealHost, flags: string) => typeCommands(host, flags),
  async drop(operator: Operator, host: RealHost, flags: string) {
    // The end of `script` closes the command's terminal, as sshd does when the connection is lost.
    await interrupt(operator, host, flags, 'pkill -KILL -P $$ -x script');
    return resume(host, flags);
  },
  async reboot(operator: Operator, host: RealHost, flags: string) {
    await interrupt(operator, host, flags, 'sudo pkill -KILL -x etcdscope');
    await reboot(host);
    return resume(host, flags);
  },
};

export const wayNames = Object.keys(ways);

/** Repairs a host, and returns the last output of `repair`. */
export type RepairHost = (host: RealHost, flags?: string) => Promise<string>;

/** @param wayName one of `wayNames`; without it, each repair takes a random way */
export function createRepairer(operator: Operator, wayName: string | undefined): RepairHost {
  return (host, flags = '') => {
    const chosen = wayName ?? operator.random.pick(wayNames);
    operator.t.diagnostic(`${host.name}: ${chosen}`);
    return ways[chosen as keyof typeof ways](operator, host, flags);
  };
}

/** A wiped leader catches up by itself, because its successor has no record of the entries that it had. */
export const makeLeader = (host: RealHost, peerUrl = `https://${host.address}:2380`): Promise<string> =>
  eventuallySucceeds(
    `${host.name} leads`,
    () => host.run(`sudo etcdscope move-leader ${peerUrl} --yes`),
    hostTimeoutScale,
  );
