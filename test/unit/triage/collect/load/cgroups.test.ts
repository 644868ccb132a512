import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { noChoices } from '../../../../../source/actions/repair/choices.js';
import { chooseRemedy, prepareRepair } from '../../../../../source/actions/repair/choose-remedy.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import type { LimitSource } from '../../../../../source/host/load/cgroup-limits.js';
import { measureResources, sampleResources } from '../../../../../source/host/load/resources.js';
import { findUnitSetting } from '../../../../../source/host/systemd/find-setting.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { formatForRoot } from '../../../../../source/messages/command-text.js';
import { findLimitOrigin } from '../../../../../source/triage/collect/load/host-load.js';
import {
  findFreeze,
  findFrozenService,
} from '../../../../../source/triage/collect/services/frozen-processes.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import type { StartCause } from '../../../../../source/triage/evidence/start/cause.js';
import { nextText } from '../../../../../source/triage/result/finding.js';
import { describeCorrection } from '../../../../../source/triage/rules/start/correction.js';
import { tree } from '../../../../support/hosts/searching.js';
import { hostOf, silentMember, withMetrics } from '../../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../../support/triage/diagnosis.js';
import {
  etcdProcess,
  formatStat,
  runtimeDropIn,
  unitCgroup,
} from '../../../../support/triage/kernel-files.js';
import { withHostLoad } from '../../../../support/triage/load-evidence.js';
import { hostIn, withLocal } from '../../../../support/triage/local.js';
import { aloneAndDown, withStartCause } from '../../../../support/triage/start-causes.js';
import { test } from '../../../../support/untimed-test.js';

type Files = Readonly<Record<string, string>>;

async function freeze(t: TestContext, files: Files) {
  const { root } = await tree(t, { ...etcdProcess, ...files });
  return { root, cause: await findFreeze(root, { pid: 297, isFrozen: false }, 'the etcd process') };
}

const listCommands = (cause: StartCause | undefined) =>
  describeCorrection(cause ?? assert.fail(), undefined).commands;

test('repair thaws a frozen unit and its frozen slice, and restarts nothing', async (t) => {
  assert.equal((await freeze(t, { [`${unitCgroup}/cgroup.freeze`]: '0\n' })).cause, undefined);
  const { root, cause = assert.fail() } = await freeze(t, {
    [`${unitCgroup}/cgroup.freeze`]: '1\n',
    '/sys/fs/cgroup/system.slice/cgroup.freeze': '1\n',
  });
  const host = { ...hostOf(), ...hostIn(aloneAndDown), isListening: true };
  const examined = diagnoseEvidence(withStartCause(withLocal({ ...aloneAndDown, host }), cause));
  assert.deepEqual([examined.headline?.code, examined.headline?.link], ['cgroup-frozen', 'host']);
  const given = { choices: noChoices, directory: root, host: machineHostFiles(root), environment: {} };
  const { proposal } = await chooseRemedy(prepareRepair(examined, given));
  assert.deepEqual(
    proposal &&
      'steps' in proposal &&
      proposal.steps.map(({ command }) => formatForRoot(command)).filter((line) => !line.startsWith('mkdir')),
    ['systemctl thaw system.slice', 'systemctl thaw etcd.service'],
  );
});

test('in cgroup v1 the frozen parent is thawed, and its name stays text', async (t) => {
  const parent = '/sys/fs/cgroup/freezer/a $(b)';
  const { root, cause } = await freeze(t, {
    '/proc/297/cgroup': '6:freezer:/a $(b)/etcd.service\n0::/\n',
    [`${parent}/freezer.self_freezing`]: '1\n',
    [`${parent}/freezer.state`]: 'FROZEN\n',
    [`${parent}/etcd.service/freezer.self_freezing`]: '0\n',
    [`${parent}/etcd.service/freezer.state`]: 'FROZEN\n',
  });
  const [command = assert.fail(), ...others] = listCommands(cause);
  assert.deepEqual(others, []);
  execFileSync('sh', ['-c', formatForRoot(command).replace('/sys/', `${root}/sys/`)]);
  assert.equal(await readFile(`${root}${parent}/freezer.state`, 'utf8'), 'THAWED\n');
});

test('the freezer of the kubelet is found too', async (t) => {
  const { root } = await tree(t, {
    '/proc/9/stat': formatStat(9, 'kubelet', 'S'),
    '/proc/9/cgroup': '0::/system.slice/kubelet.service\n',
    '/sys/fs/cgroup/system.slice/kubelet.service/cgroup.freeze': '1\n',
  });
  const cause = await findFrozenService(machineHostFiles(root), 'kubelet', 'the kubelet');
  assert.deepEqual(listCommands(cause)[0]?.words, ['systemctl', 'thaw', 'kubelet.service']);
});

/** Measures two seconds, between these two states of the files. */
async function measure(t: TestContext, before: Files, after: Files) {
  const { root, write } = await tree(t, { ...etcdProcess, ...before });
  const earlier = (await sampleResources(297, 0, root)) ?? assert.fail();
  await write(after);
  const load = measureResources(earlier, (await sampleResources(297, 2_000, root)) ?? assert.fail());
  const locate = (source?: LimitSource) => source && findLimitOrigin(machineHostFiles(root), source);
  const [memory, io] = [await locate(load.memoryLimit?.source), await locate(load.ioLimit?.source)];
  return { ...load, limitOrigins: { memory, io } };
}

test('memory.high explains a silent member without a page fault, but not while the page cache only fills it', async (t) => {
  const judge = async (current: number) => {
    const files = {
      [`${unitCgroup}/memory.high`]: '6291456\n',
      [`${unitCgroup}/memory.max`]: 'max\n',
      [`${unitCgroup}/memory.current`]: `${current}\n`,
      [`${unitCgroup}/memory.events`]: 'low 0\nhigh 71\nmax 0\noom 0\noom_kill 0\noom_group_kill 0\n',
      ...runtimeDropIn('MemoryHigh', '6291456'),
    };
    const later = { [`${unitCgroup}/memory.events`]: 'low 0\nhigh 105\nmax 0\noom 0\n' };
    return diagnoseEvidence(withHostLoad(await measure(t, files, later), silentMember(1, 'timeout')))
      .headline;
  };
  const headline = (await judge(11_923_456)) ?? assert.fail();
  assert.deepEqual(
    [headline.code, headline.severity, headline.link],
    ['memory-shortage', 'critical', 'host'],
  );
  assert.match(formatFacts(headline.evidence), /MemoryHigh=6291456 in \/run\/systemd\/system\.control\//u);
  assert.match(
    nextText(headline, noCommandFlags),
    /systemctl set-property --runtime etcd\.service MemoryHigh=$/u,
  );
  assert.notEqual((await judge(6_299_648))?.code, 'memory-shortage');
});

test('io.max explains a slow disk only if etcd reaches it', async (t) => {
  const formatCounters = (writes: number) => ({
    [`${unitCgroup}/io.stat`]: `253:0 rbytes=0 wbytes=20480 rios=0 wios=11 dbytes=0 dios=0
254:16 rbytes=0 wbytes=16384 rios=0 wios=${writes} dbytes=0 dios=0\n`,
  });
  const advise = async (limit: number) => {
    const files = {
      [`${unitCgroup}/io.max`]: `254:16 rbps=max wbps=max riops=max wiops=${limit}\n`,
      ...runtimeDropIn('IOWriteIOPSMax', '', `/dev/mapper/data ${limit}`),
      ...formatCounters(10),
    };
    const member = withMetrics(1, { walFsync: [[0.9, 100]] });
    const { findings } = diagnoseEvidence(withHostLoad(await measure(t, files, formatCounters(17)), member));
    const finding = findings.find(({ code }) => code === 'slow-disk') ?? assert.fail();
    return `${formatFacts(finding.evidence)} ${nextText(finding, noCommandFlags)}`;
  };
  assert.match(await advise(5), /wiops=5.*50-IOWriteIOPSMax\.conf.*etcd\.service IOWriteIOPSMax=$/u);
  assert.doesNotMatch(await advise(5), /SSD/u);
  assert.doesNotMatch(await advise(5_000), /wiops/u);
});

test('the last assignment of a setting decides, in the order of the names of the drop-ins', async (t) => {
  const find = async (files: Files) => {
    const { root } = await tree(t, {
      '/lib/systemd/system/etcd.service': '[Service]\nMemoryMax=1G\n',
      ...files,
    });
    return findUnitSetting(machineHostFiles(root), 'etcd.service', ['MemoryMax']);
  };
  const override = '/etc/systemd/system/etcd.service.d/override.conf';
  assert.equal(
    await find({ [override]: '# MemoryMax=2G\n' }),
    'MemoryMax=1G in /lib/systemd/system/etcd.service',
  );
  assert.equal(
    await find({ ...runtimeDropIn('MemoryMax', '5'), [override]: 'MemoryMax = 2G\n' }),
    `MemoryMax=2G in ${override}`,
  );
  assert.equal(await find(runtimeDropIn('MemoryMax', 'infinity')), undefined);
});
