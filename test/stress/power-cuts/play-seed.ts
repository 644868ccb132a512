import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { examineData } from '../../../source/triage/collect/start/data/examine-data.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import { damages } from '../../support/etcd/damage.js';
import { startApiServer } from '../../support/kubernetes/api-server.js';
import { freePorts } from '../../support/network/free-ports.js';
import { spawnProgram } from '../../support/program/run-program.js';
import { seededRandom } from '../../support/seeded-random.js';
import { apiServerFlags, copyFiles, type Fixture } from './fixtures.js';
import { type Claim, countReturned, judge } from './judge.js';
import { base64, memberName, RealEtcd } from './real-etcd.js';
import { drawScenario, type Scenario } from './scenario.js';
import { findTraces, type Traces } from './traces.js';

export interface Outcome {
  readonly kind: string;
  readonly description: string;
  readonly failures: readonly string[];
  readonly hasSoundBase: boolean;
  readonly hasSalvage: boolean;
  readonly isComplete: boolean;
  readonly isExact: boolean;
  readonly isTraceless: boolean;
  readonly hasRunApiServer: boolean;
  /** The number of true keys, of those that came back, and of those among them that were called proven. */
  readonly keys: number;
  readonly returned: number;
  readonly proven: number;
}

export interface Seed {
  readonly seed: number;
  readonly fixtures: readonly Fixture[];
  /** An empty directory. It gets the data directory, and the output of the rescue. */
  readonly directory: string;
  readonly runsApiServer: boolean;
}

const firstLines = (error: unknown): string =>
  String(error instanceof Error ? error.message : error).slice(0, 2_500);

export async function playSeed({ seed, fixtures, directory, runsApiServer }: Seed): Promise<Outcome> {
  const random = seededRandom(seed);
  const scenario = drawScenario(seed, fixtures, random);
  const { fixture, backup } = scenario;
  const damaged = join(directory, 'data');
  await copyFiles(fixture.dataDirectory, damaged);
  const target = { dataDirectory: damaged, earlierDatabases: fixture.earlierDatabases };
  const done = scenario.damages.map((kind) => damages[kind](target, random));
  const traces = findTraces(scenario, damaged);
  const diagnosis = await checkDiagnosis(fixture, directory);
  const rescue = await checkRescue(scenario, traces, directory, runsApiServer).catch((error: unknown) => ({
    failures: [firstLines(error)],
  }));
  return {
    kind: scenario.kind,
    description: `etcd ${fixture.version}, ${fixture.name}, ${basename(backup ?? 'no backup')}: ${done.join('; ')}`,
    hasSoundBase: traces.hasSoundBase,
    keys: fixture.truth.kvs.length,
    hasSalvage: true,
    isComplete: false,
    isExact: false,
    isTraceless: false,
    hasRunApiServer: false,
    returned: 0,
    proven: 0,
    ...rescue,
    failures: [...diagnosis, ...rescue.failures],
  };
}

export async function examine(dataDirectory: string) {
  return examineData(machineHostFiles('/'), { dataDirectory }, { isThorough: true });
}

/** If triage names no lasting cause, real etcd must start and accept a write. */
async function checkDiagnosis(fixture: Fixture, directory: string): Promise<readonly string[]> {
  const { causes, unchecked } = await examine(join(directory, 'data'));
  if (unchecked.length > 0) {
    return [`triage left something unchecked: ${unchecked.join('; ')}`];
  }
  if (causes.some(({ concerns }) => concerns !== 'self-repair')) {
    return [];
  }
  const trial = join(directory, 'trial');
  await copyFiles(join(directory, 'data'), trial);
  return RealEtcd.with(fixture, trial, (etcd) => etcd.call('kv/put', { key: base64('/trial') })).then(
    () => [],
    (error: unknown) => [
      `triage says ${formatFacts(causes[0]?.evidence ?? 'nothing')}, but ${firstLines(error)}`,
    ],
  );
}

async function checkRescue(scenario: Scenario, traces: Traces, directory: string, runsApiServer: boolean) {
  const { fixture } = scenario;
  const rescued = join(directory, 'data');
  const before = describeFiles(join(rescued, 'member'));
  const { code, stdout, stderr } = await runRescue(scenario, traces, directory);
  const kept = readdirSync(rescued).find((name) => name.startsWith('before-rescue-')) ?? '';
  assert.deepEqual(describeFiles(join(rescued, kept, 'member')), before);
  if (code !== 0) {
    return { failures: traces.isAllLost ? [] : [`rescue ended with ${code}: ${firstLines(stderr)}`] };
  }
  assert.deepEqual(await examine(rescued), { causes: [], unchecked: [] });
  const claim = readClaim(stdout);
  return RealEtcd.with(fixture, rescued, async (etcd) => {
    const result = await etcd.readContents();
    await etcd.call('kv/put', { key: base64('/trial') });
    if (runsApiServer) {
      await (await startApiServer(etcd.url, apiServerFlags)).stop();
    }
    return {
      ...judge(fixture, traces, claim, result),
      ...countReturned(fixture.truth, result, claim),
      hasSalvage: claim.hasSalvage,
      isComplete: claim.isComplete,
      isExact: claim.isExact,
      hasRunApiServer: runsApiServer,
    };
  });
}

/** The kernel sets a file's change time at each write, and no program can set it back. */
function describeFiles(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .sort()
    .map((name) => {
      const { ino, size, ctimeNs } = statSync(join(directory, name), { bigint: true });
      return `original ${name}: inode ${ino}, ${size} bytes, changed at ${ctimeNs}`;
    });
}

async function runRescue({ fixture, backup }: Scenario, traces: Traces, directory: string) {
  const home = join(directory, 'home');
  mkdirSync(home);
  const args = [
    ...['rescue', '--yes', '-w', 'json', `--data-dir=${join(directory, 'data')}`, `--name=${memberName}`],
    `--initial-advertise-peer-urls=${fixture.peerUrl}`,
    `--endpoints=http://127.0.0.1:${(await freePorts(1))[0]}`,
    ...(backup === undefined ? [] : [`--backups=${backup}`]),
    ...(traces.hasSoundBase ? ['--bump-revision=0'] : []),
  ];
  const finished = await spawnProgram(args, { env: { HOME: home, ETCDSCOPE_ROOT: home } });
  writeFileSync(
    join(directory, 'rescue.txt'),
    `etcdscope ${args.join(' ')}\n${finished.stderr}\n${finished.stdout}`,
  );
  return finished;
}

interface SalvageJson {
  readonly exact: boolean;
  readonly complete: boolean;
  readonly doubts: readonly string[];
  readonly keys: readonly { readonly key?: string; readonly keyBase64?: string; readonly state: string }[];
}

function readClaim(stdout: string): Claim {
  const { salvage, noDamage }: { salvage?: SalvageJson; noDamage?: string } = JSON.parse(stdout);
  if (salvage === undefined) {
    assert.match(noDamage ?? '', /No damage was found/u);
    assert.doesNotMatch(stdout, /proven|exact/u);
    return { hasSalvage: false, isComplete: true, isExact: false, doubts: [], states: new Map() };
  }
  return {
    hasSalvage: true,
    isComplete: salvage.complete,
    isExact: salvage.exact,
    doubts: salvage.doubts,
    states: new Map(salvage.keys.map(({ key = '', keyBase64 = base64(key), state }) => [keyBase64, state])),
  };
}
