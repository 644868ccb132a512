/**
 * A real master after an edit. The evidence is from test/fixtures/outages/, and the files, objects and log lines are from
 * test/fixtures/master/ and test/fixtures/mirror-pods/. Ages are seconds before the diagnosis.
 */

import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { promises, readdirSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { createWal } from '../../../node-core/formats/wal/open.js';
import { realDisk } from '../../../node-core/ports/real-disk.js';
import { Metadata } from '../../../proto/generated/etcdserverpb.js';
import { noChoices } from '../../../source/actions/repair/choices.js';
import { findChangeRemedy } from '../../../source/actions/repair/remedies/changes.js';
import type { Choices } from '../../../source/actions/repair/remedy.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import type { HostFiles } from '../../../source/host/host-files.js';
import { findValue } from '../../../source/host/probe-result.js';
import { describeValue } from '../../../source/kubernetes/codec/describe.js';
import { compactJson } from '../../../source/kubernetes/codec/print-json.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { diagnose } from '../../../source/triage/diagnose.js';
import type {
  KubernetesEvidence,
  LeaseEvidence,
} from '../../../source/triage/evidence/kubernetes/evidence.js';
import { findKubernetes } from '../../../source/triage/evidence/observations.js';
import { addChanges } from '../../../source/triage/explain-changes.js';
import type { Examined } from '../../../source/triage/result/diagnosis.js';
import { type Finding, nextText } from '../../../source/triage/result/finding.js';
import { FakeHistory } from '../etcd/fake-history.js';
import { bootstrapLog } from '../node-core/bootstrap-log.js';
import { inTemporaryDirectory } from '../node-core/databases.js';
import { machineRules } from '../real-hosts/outages.js';
import { readRecording } from '../real-hosts/recording.js';
import { type EvidenceChange, type FlatEvidence, flatten, withLocal } from '../triage/local.js';
import { criFile } from '../triage/logs/host-logs.js';
import { addTraits } from '../triage/traits.js';
import { manifestOf, mirrorOf, programs, writeMember } from './mirror-pods.js';
import { type Files, fillTree, treeRoot } from './reused-tree.js';

export const [minute, day] = [60, 86_400];
/** The age of the Node and of the mirror pods. kubeadm has written the files a minute earlier. */
const installedAge = 60 * day;
/** The age of an edit, and of the first failure, unless a test gives another. */
const usualAge = 60;

function readSections(name: string): ReadonlyMap<string, string> {
  const text = readFileSync(new URL(`../../fixtures/master/${name}`, import.meta.url), 'utf8');
  const sections = text.split(/^== /mu).slice(1);
  return new Map(sections.map((each) => [each.split('\n', 1).join(), each.slice(each.indexOf('\n') + 1)]));
}

const [logs, objects] = [readSections('logs.txt'), readSections('objects.txt')];

export const manifestPath = (program: string): string => `/etc/kubernetes/manifests/${program}.yaml`;

const keyFiles = programs.flatMap((each) => manifestOf(each).match(/\/etc\/\S+\.(?:crt|key|pub)/gu) ?? []);
const healthyFiles: ReadonlyMap<string, string> = new Map([
  ...keyFiles.map((path) => [path, ''] as const),
  ...programs.map((each) => [manifestPath(each), manifestOf(each)] as const),
  ...readSections('files.txt'),
  ['/var/log/journal/system.journal', ''],
]);

export const textOf = (path: string): string => healthyFiles.get(path) ?? assert.fail(`no file ${path}`);

export function lineOf(path: string, part: string): number {
  assert.ok(textOf(path).includes(part), `${path} lacks ${part}`);
  return textOf(path).split(part, 1).join().split('\n').length;
}

export function replaceIn(text: string, from: string | RegExp, to: string): string {
  assert.notEqual(text.replace(from, to), text, `nothing matches ${from}`);
  return text.replace(from, to);
}

export interface Edit {
  readonly path: string;
  /** Undefined deletes the file. */
  readonly text: string | undefined;
  readonly age: number;
  /** `mode` is a chmod. A file that `vanishes` is deleted after triage has read it. */
  readonly kind?: 'mode' | 'vanishes';
}

export const write = (path: string, text: string | undefined, age = usualAge): Edit => ({ path, text, age });
export const touch = (path: string, age = usualAge): Edit => write(path, textOf(path), age);
export const remove = (path: string): Edit => write(path, undefined);
export const replace = (path: string, from: string | RegExp, to: string, age = usualAge): Edit =>
  write(path, replaceIn(textOf(path), from, to), age);

/** Adds flags directly after the program's name. */
export const addFlags = (program: string, flags: readonly string[], age = usualAge): Edit =>
  replace(
    manifestPath(program),
    `    - ${program}\n`,
    `$&${flags.map((each) => `    - ${each}\n`).join('')}`,
    age,
  );

export interface Run {
  /** A line that begins with `systemd: ` is systemd's own. */
  readonly lines: readonly string[];
  readonly age: number;
}

export const run = (name: string, age = usualAge - 5): Run => ({
  lines: (logs.get(name) ?? assert.fail(`no log ${name}`)).trimEnd().split('\n'),
  age,
});

/** An object as JSON, which the API server also reads. All its times are set to `age`, and `AGE(90)` stands for the time 90 s ago. */
export interface Stored {
  /** Below the registry's root. */
  readonly key: string;
  /** Empty for a deletion. */
  readonly json: string;
  readonly age: number;
}

export const stored = (key: string, age = installedAge): Stored => ({
  key,
  json: objects.get(key) ?? assert.fail(`no object ${key}`),
  age,
});

export const editObject = (object: Stored, from: string | RegExp, to: string): Stored => ({
  ...object,
  json: replaceIn(object.json, from, to),
});

const workingPods = new Map(
  programs.map((program) => {
    const value = describeValue(mirrorOf(program));
    const json = value.kind === 'object' ? compactJson(value.tree) : assert.fail();
    return [program, { key: `pods/kube-system/${program}-m1`, json, age: installedAge }];
  }),
);

export const workingPod = (program: string): Stored => workingPods.get(program) ?? assert.fail();

const hashPattern = /(?<="kubernetes\.io\/config\.hash":")\w+/u;
const findHash = (program: string): string =>
  hashPattern.exec(workingPod(program).json)?.[0] ?? assert.fail();
const newHash = 'f'.repeat(32);

/** The ready mirror pod of an edited manifest. */
export function newPod(program: string, from: string | RegExp, to: string, age = usualAge - 5): Stored {
  const { key, json } = editObject(workingPod(program), from, to);
  return { key, json: json.replaceAll(findHash(program), newHash).replace(/"uid":"./u, '"uid":"x'), age };
}

export const asUnready = (pod: Stored): Stored =>
  editObject(pod, '"Ready","status":"True"', '"Ready","status":"False"');

export const [nodeKey, kubeletConfigKey] = ['minions/m1', 'configmaps/kube-system/kubelet-config'];
export const working: readonly Stored[] = [
  ...workingPods.values(),
  stored(nodeKey),
  stored(kubeletConfigKey),
];
export const without = (key: string): readonly Stored[] => working.filter((each) => each.key !== key);

interface Data {
  readonly database?: readonly Stored[];
  readonly wal?: readonly Stored[];
  /** With this, the WAL only has the entries that add the members. */
  readonly members?: number;
  readonly writtenAge?: number;
  readonly createdAge?: number;
}

type Lease = 'kube-controller-manager' | 'kube-scheduler' | 'kube-apiserver' | 'node';

export interface Master {
  /** The recording that has the evidence and the findings. */
  readonly outage: string;
  /** Replaces the recorded findings. Each starts from a copy of `failure`. */
  readonly findings?: readonly Partial<Finding>[];
  readonly etcd?: ((recorded: FlatEvidence) => EvidenceChange) | undefined;
  readonly kubernetes?: (recorded: KubernetesEvidence) => Partial<KubernetesEvidence>;
  /** The age of the leases that are stale in the recording, and of the last write of an etcd that is down. */
  readonly failedAge?: number;
  /** Null for a lease that does not exist. */
  readonly leaseAges?: Partial<Record<Lease, number | null>>;
  readonly edits?: readonly Edit[];
  /** By unit, the oldest first. */
  readonly journal?: Readonly<Record<string, readonly Run[]>>;
  /** The runs of an edited manifest, or of the working manifest if there is no edit. */
  readonly pods?: Readonly<Record<string, readonly Run[]>>;
  /** The version between the recorded and the present manifest, with the age of its first and its last log line. */
  readonly between?: { readonly program: string; readonly ages: readonly [number, number] };
  /** The age of each process in `/proc`, by its command line. */
  readonly processes?: Readonly<Record<string, number>>;
  readonly stoppedUnits?: readonly string[];
  /** The history of etcd and its database, the oldest write first. */
  readonly objects?: readonly Stored[];
  readonly root?: string;
  /** By data directory. Replaces the database in `/var/lib/etcd`. */
  readonly data?: Readonly<Record<string, Data>> | undefined;
  readonly backups?: readonly {
    readonly name: string;
    readonly age: number;
    readonly objects: readonly Stored[];
  }[];
  /** Gets the key of each request to etcd, which fails if this throws. */
  readonly onRequest?: (key: string) => void;
  readonly signal?: AbortSignal;
  /** Without it, the host is a mounted disk, whose addresses are not known. */
  readonly isThisMachine?: true;
  readonly choice?: Choices['change'];
}

const failure: Finding = {
  rule: 'api-server',
  code: 'api-server-unhealthy',
  severity: 'critical',
  link: 'api-server',
  subject: 'this host',
  title: 'the title of the rule',
  why: '',
  evidence: 'the evidence of the rule',
  next: 'the step of the rule',
};

export const controllerDown = (program: string): Partial<Finding> => ({
  rule: 'controllers',
  code: program === 'kube-scheduler' ? 'scheduler-down' : 'controller-manager-down',
  link: 'controllers',
  program,
});

const diagnoses = new Map<string, Examined>();

function diagnoseRecording(outage: string): Examined {
  const { changes: _, ...observations } = readRecording(outage).observations;
  const examined = diagnose(observations, machineRules);
  diagnoses.set(outage, examined);
  return examined;
}

/** The diagnosis before the comparison. */
export function diagnoseMaster(master: Master): Examined {
  const { failedAge = usualAge, leaseAges = {} } = master;
  const examined = diagnoses.get(master.outage) ?? diagnoseRecording(master.outage);
  const { observations } = examined;
  const etcd = withLocal({ ...observations.etcd, ...master.etcd?.(flatten(observations.etcd)) });
  const recorded = findKubernetes(observations) ?? assert.fail();
  const renew = (lease: LeaseEvidence): readonly LeaseEvidence[] => {
    const name = lease.isApiServer ? 'kube-apiserver' : lease.name === 'm1' ? 'node' : lease.name;
    const { [name as Lease]: age = etcd.probedAtMs - lease.renewedAtMs > 30_000 ? failedAge : 1 } = leaseAges;
    return age === null
      ? []
      : [{ ...lease, renewedAtMs: etcd.probedAtMs - age * 1_000, revision: installedAge - age }];
  };
  const renewed = {
    ...recorded,
    probedAtMs: etcd.probedAtMs,
    systemLeases: { ...recorded.systemLeases, items: recorded.systemLeases.items.flatMap(renew) },
    nodeLeases: { ...recorded.nodeLeases, items: recorded.nodeLeases.items.flatMap(renew) },
  };
  const kubernetes = { known: true, value: { ...renewed, ...master.kubernetes?.(renewed) } } as const;
  const findings = master.findings?.map((each) => addTraits({ ...failure, ...each }));
  return {
    ...examined,
    ...(findings && { findings, headline: findings[0] }),
    observations: { ...observations, etcd, kubernetes },
  };
}

const dataFiles = new Map<string, Promise<Files>>();

/** Returns the files below `member`. Equal data is written once, because writing syncs. */
function buildData(database: Pair[], wal: Pair[], members: number | undefined): Promise<Files> {
  const toPairs = (pairs: Pair[]) =>
    pairs.map(([key, value]) => ({ key: Buffer.from(key), value: Buffer.from(value) }));
  const build = async (directory: string): Promise<Files> => {
    await writeMember(directory, { database: toPairs(database), wal: toPairs(wal) });
    await (members !== undefined && writeMembership(`${directory}/wal`, members));
    const names = ['snap/db', ...readdirSync(`${directory}/wal`).map((name) => `wal/${name}`)];
    return new Map(names.map((name) => [name, readFileSync(join(directory, name))]));
  };
  const key = JSON.stringify([database, wal, members]);
  const files = dataFiles.get(key) ?? inTemporaryDirectory(build);
  dataFiles.set(key, files);
  return files;
}

async function writeMembership(directory: string, count: number): Promise<void> {
  rmSync(directory, { recursive: true });
  const members = Array.from({ length: count }, (_, index) => {
    const member = { id: index + 1, name: `m${index + 1}`, peerURLs: [`https://10.77.0.1${index + 1}:2380`] };
    return { id: BigInt(member.id), context: Buffer.from(JSON.stringify(member)) };
  });
  const { hardState, entries } = bootstrapLog(members);
  const owner = Metadata.encode({ nodeID: 1n, clusterID: 1n });
  const wal = await createWal(realDisk, directory, owner, { segmentBytes: 65_536 });
  await wal.save(hardState, entries, true);
  await wal.close();
}

type Pair = readonly [key: string, value: string];

/** The files of one examination. Only the kernel can set a ctime, so `stat` gets all times from here. */
class Disk {
  readonly files = new Map<string, string | Buffer>(healthyFiles);
  /** Null for a file that has vanished. */
  readonly times = new Map<string, Readonly<Record<string, number>> | null>();
  readonly #nowMs: number;
  readonly #registry: string;

  constructor(nowMs: number, registry: string) {
    this.#nowMs = nowMs;
    this.#registry = registry;
  }

  timeOf = (age: number): number => this.#nowMs - age * 1_000;

  toPairs = (list: readonly Stored[] = []): Pair[] =>
    list.map(({ key, json, age }) => [
      this.#registry + key,
      json.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z|AGE\((\d+)\)/gu, (_, own = age) =>
        new Date(this.timeOf(Number(own))).toISOString(),
      ),
    ]);

  edit({ path, text, age, kind }: Edit): void {
    const atMs = this.timeOf(age);
    if (text === undefined) {
      this.files.delete(path);
    } else {
      this.files.set(path, text);
    }
    this.times.set(path, kind === 'vanishes' ? null : { ctimeMs: atMs, ...(!kind && { mtimeMs: atMs }) });
  }

  async addData(directory: string, data: Data, writtenAge: number): Promise<void> {
    const files = await buildData(this.toPairs(data.database), this.toPairs(data.wal), data.members);
    for (const [name, bytes] of files) {
      this.files.set(`${directory}/member/${name}`, bytes);
      this.times.set(`${directory}/member/${name}`, { mtimeMs: this.timeOf(data.writtenAge ?? writtenAge) });
    }
    this.times.set(`${directory}/member`, { birthtimeMs: this.timeOf(data.createdAge ?? installedAge) });
  }

  addPodLogs({ pods = {}, edits = [], between }: Master): void {
    if (between !== undefined) {
      const { program, ages } = between;
      this.files.set(
        `/var/log/pods/kube-system_${program}-m1_${'e'.repeat(32)}/${program}/0.log`,
        ages.map((age) => criFile(run(`${program} starts`).lines, this.timeOf(age))).join(''),
      );
    }
    for (const program of programs) {
      const isEdited = edits.some(({ path }) => path === manifestPath(program));
      const add = (hash: string, number: number, { lines, age }: Run) =>
        this.files.set(
          `/var/log/pods/kube-system_${program}-m1_${hash}/${program}/${number}.log`,
          criFile(lines, this.timeOf(age)),
        );
      add(findHash(program), 0, run(`${program} starts`, installedAge));
      for (const [index, each] of (pods[program] ?? []).entries()) {
        add(isEdited ? newHash : findHash(program), index + Number(!isEdited), each);
      }
    }
  }

  addProcesses({ processes = {}, stoppedUnits = [] }: Master): void {
    for (const [index, [command, age]] of Object.entries(processes).entries()) {
      const [pid, words] = [5_000_000 + index, command.split(' ')];
      // proc(5): the name has at most 15 characters, and field 22 is the start in ticks since the boot.
      const start = (installedAge - age) * 100;
      this.files.set(
        `/proc/${pid}/stat`,
        `${pid} (${words[0]?.slice(0, 15)}) S ${'0 '.repeat(18)}${start} 0`,
      );
      this.files.set(`/proc/${pid}/cmdline`, words.join('\0'));
      this.files.set('/proc/uptime', `${installedAge}.00 0.00\n`);
    }
    for (const unit of ['kubelet', 'containerd', 'ssh'].filter((each) => !stoppedUnits.includes(each))) {
      this.files.set(`/run/systemd/units/invocation:${unit}.service`, '');
    }
  }

  /** Writes the files, and replaces `stat` and `journalctl` until `read` has ended. */
  async use<T>(journal: Master['journal'], read: (host: HostFiles) => Promise<T>): Promise<T> {
    const [{ stat }, { spawn }] = [promises, childProcess];
    const atMs = this.timeOf(installedAge + minute);
    const statBelowRoot = async (path: string, options?: never) => {
      const times = this.times.get(String(path).slice(treeRoot.length));
      const stats = await stat(times === null ? `${path}.gone` : path, options);
      const usual = { ctimeMs: atMs, mtimeMs: atMs, birthtimeMs: atMs };
      return String(path).startsWith(treeRoot) ? Object.assign(stats, usual, times) : stats;
    };
    const spawnJournalctl = (program: string, args: readonly string[], options: never) =>
      program.endsWith('journalctl')
        ? this.#printJournal(journal?.[/--unit=(\S+)\.service/u.exec(args.join(' '))?.[1] ?? ''] ?? [])
        : spawn(program, args, options);
    try {
      Object.assign(promises, { stat: statBelowRoot });
      Object.assign(childProcess, { spawn: spawnJournalctl });
      syncBuiltinESMExports();
      return await read(fillTree(this.files));
    } finally {
      Object.assign(promises, { stat });
      Object.assign(childProcess, { spawn });
      syncBuiltinESMExports();
    }
  }

  #printJournal(runs: readonly Run[]) {
    const records = runs.flatMap(({ lines, age }, index) =>
      lines.map((line) => ({
        __REALTIME_TIMESTAMP: `${this.timeOf(age)}000`,
        MESSAGE: line.replace(/^systemd: /u, ''),
        _PID: line.startsWith('systemd: ') ? '1' : '77',
        INVOCATION_ID: String(index),
      })),
    );
    const output = records.toReversed().map((record) => `${JSON.stringify(record)}\n`);
    const stdout = Readable.from([output.join('')], { objectMode: false });
    const child = Object.assign(new EventEmitter(), { stdout, kill() {}, unref() {} });
    stdout.on('end', () => child.emit('close', 0));
    return child;
  }
}

function serve(pairs: readonly Pair[], { root = '/registry/', onRequest }: Master): EtcdClient {
  const history = new FakeHistory();
  history.put(
    `${root}namespaces/default`,
    '{"kind":"Namespace","apiVersion":"v1","metadata":{"name":"default"}}',
  );
  for (const [key, value] of pairs) {
    if (value === '') {
      history.delete(key);
    } else {
      history.put(key, value);
    }
  }
  const range: FakeHistory['range'] = async (request, options) => {
    onRequest?.(Buffer.from(request.key ?? []).toString());
    return history.range(request, options);
  };
  return { kv: { range } } as unknown as EtcdClient;
}

/** Such as `cause /etc/hosts 2- 2+`, or `nothing`. */
export function describeChange(finding: Finding | undefined): string {
  const { basis, path, lines = [] } = finding?.change ?? {};
  return basis ? [basis, path, ...lines.map(({ number, sign }) => number + sign)].join(' ') : 'nothing';
}

/** Compares the master with its last working state, as triage does, and asks `repair` what it would do about a change. */
export async function examine(master: Master) {
  const { objects: history = working, root = '/registry/', failedAge = usualAge } = master;
  const before = diagnoseMaster(master);
  const nowMs = before.observations.etcd.probedAtMs;
  const disk = new Disk(nowMs, root);
  const isResponding = before.observations.etcd.members.some(({ status }) => status.known);
  for (const [directory, data] of Object.entries(master.data ?? { '/var/lib/etcd': { database: history } })) {
    await disk.addData(directory, data, isResponding ? 0 : failedAge);
  }
  const backups = [];
  for (const { name, age, objects: saved } of master.backups ?? []) {
    disk.files.set(`/${name}`, (await buildData(disk.toPairs(saved), [], undefined)).get('snap/db') ?? '');
    const newest = { path: `${treeRoot}/${name}`, savedAtMs: disk.timeOf(age), state: 'checked' as const };
    backups.push({ path: treeRoot, newest, usualGapMs: undefined, problem: undefined });
  }
  disk.addPodLogs(master);
  disk.addProcesses(master);
  for (const edit of master.edits ?? []) {
    disk.edit(edit);
  }
  const observations = { ...before.observations, etcd: { ...before.observations.etcd, backups } };
  return disk.use(master.journal, async (mounted) => {
    const host: HostFiles = {
      ...mounted,
      actualPath: async (path) => (master.isThisMachine && path === '/' ? path : mounted.actualPath(path)),
    };
    const ports = {
      host,
      client: serve(disk.toPairs(history), master),
      registryRoot: master.root,
      signal: master.signal ?? new AbortController().signal,
      nowMs: () => nowMs,
    };
    const examined = await addChanges({ ...before, observations }, ports);
    const { headline, findings } = examined;
    const { changes } = examined.observations;
    // A comparison that fails names nothing, which must not pass for a decision.
    assert.ok(changes?.known !== false || ports.signal.aborted, JSON.stringify(changes));
    const answer = await findChangeRemedy(headline, {
      etcd: observations.etcd,
      kubernetes: findKubernetes(observations),
      findings,
      changes: changes && findValue(changes)?.changes,
      choices: { ...noChoices, change: master.choice },
      host,
      environment: {},
      directory: '/kept',
    });
    const remedy = answer && 'steps' in answer ? answer : undefined;
    return {
      examined,
      before: before.headline ?? failure,
      finding: headline ?? failure,
      named: describeChange(headline),
      steps: nextText(headline ?? failure, noCommandFlags),
      /** The reason why `repair --yes` is not enough. */
      refusal: answer && 'reason' in answer ? answer.reason : undefined,
      remedy,
      /** The manifest that `repair` writes. */
      written: remedy?.steps.find(({ writes }) => writes)?.writes?.text,
      timeOf: disk.timeOf,
    };
  });
}

export const findNamed = async (master: Master): Promise<string> => (await examine(master)).named;
