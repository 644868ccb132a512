/** Runs etcdscope with sudo on the host of a cluster. */

import assert from 'node:assert/strict';
import type { Cluster, Member } from './cluster.js';

/** These rules measure the disk and the CPUs, which the host shares with the machine. */
const machineRules = 'host-resources,clients,disk-speed,disk-space,slow-requests,peer-speed,response-times';

interface Finding {
  readonly code: string;
  readonly severity: string;
  readonly subject: string;
  readonly commands: readonly string[];
}

export interface Triage {
  readonly exitCode: number | undefined;
  /** The warnings and the critical findings, worst first. */
  readonly problems: readonly Finding[];
  /** The commands of the problems and of the remedy. */
  readonly commands: readonly string[];
  /** The problems and the remedy, as JSON. */
  readonly text: string;
}

export async function runTriage({ host }: Cluster, flags = ''): Promise<Triage> {
  const { code, stdout, stderr } = await host.ssh(
    `sudo etcdscope triage --ignore ${machineRules} -o json ${flags}`,
  );
  assert.ok(stdout.includes('"findings"'), `triage gave no diagnosis: ${stdout}${stderr}`);
  const { findings, remedy } = JSON.parse(stdout) as {
    findings: Finding[];
    remedy?: { steps?: { command: string }[] };
  };
  const problems = findings.filter(({ severity }) => severity === 'warning' || severity === 'critical');
  return {
    exitCode: code,
    problems,
    commands: [
      ...problems.flatMap(({ commands }) => commands),
      ...(remedy?.steps ?? []).map(({ command }) => command),
    ],
    text: JSON.stringify({ problems, remedy }, undefined, 2),
  };
}

export function assertHeadline({ exitCode, problems, text }: Triage, code: string, subject?: string): void {
  const [first] = problems;
  assert.equal(first?.code, code, text);
  // If no member responds and none has a cause, the state of the cluster is unknown.
  const ofSeverity = first.severity === 'critical' ? 2 : 1;
  assert.equal(exitCode, code === 'no-member-responds' ? 3 : ofSeverity, text);
  if (subject !== undefined) {
    assert.equal(first.subject, subject, text);
  }
}

/** Asserts that the advice acts on this member's container or unit, and on no other. */
export function assertNamesOnly({ members }: Cluster, { commands, text }: Triage, member: Member): void {
  const ofSupervisors = commands.filter((line) => /\b(docker|podman|systemctl|journalctl) /u.test(line));
  const named = members.filter(({ owner }) => owner && ofSupervisors.some((line) => line.includes(owner)));
  assert.deepEqual(
    named.map(({ owner }) => owner),
    [member.owner],
    text,
  );
  assert.doesNotMatch(text, /on its host/u);
}

export interface MemberStatus {
  readonly name: string;
  readonly reachable: boolean;
  readonly revision?: number;
}

/** Returns the members in the order of their names. */
export async function readStatus({ host }: Cluster, flags = ''): Promise<readonly MemberStatus[]> {
  const { stdout, stderr } = await host.ssh(`sudo etcdscope status -o json ${flags}`);
  assert.ok(stdout.includes('"members"'), `status lists no members: ${stdout}${stderr}`);
  const { members } = JSON.parse(stdout) as { members: MemberStatus[] };
  return members.toSorted((one, other) => one.name.localeCompare(other.name));
}

/** Runs `repair --yes`, and asserts its exit code, and that it has left the inventory as it was. @returns its output */
export async function runRepair({ host, commands }: Cluster, exitCode: number, flags = ''): Promise<string> {
  const before = await host.runAsRoot(commands.inventory);
  const { code, stdout } = await host.ssh(`sudo etcdscope repair --yes ${flags} 2>&1`);
  assert.equal(await host.runAsRoot(commands.inventory), before, stdout);
  assert.equal(code, exitCode, stdout);
  return stdout;
}

/** Returns the member whose data `recover` would keep. */
export async function findBest({ host }: Cluster): Promise<string | null> {
  return (JSON.parse(await host.run('sudo etcdscope recover -o json')) as { best: string | null }).best;
}
