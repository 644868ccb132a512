import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import {
  checkGaps,
  explainGaps,
  listRepairGaps,
  refuseGaps,
} from '../../../../source/actions/repair/gaps.js';
import { createMember } from '../../../../source/etcd/connect/members/merge-members.js';
import { closeGaps } from '../../../../source/host/close-gaps.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { observeOrDefault } from '../../../../source/host/observe.js';
import { collectGaps, type Gap } from '../../../../source/host/probe-budget.js';
import { buildProbeFailure } from '../../../../source/host/probe-result.js';
import { noteSlowMembers } from '../../../../source/triage/collect/peers/slow-members.js';
import { probeFormerMember } from '../../../../source/triage/collect/split-brain/probe-member.js';
import type { LinkId } from '../../../../source/triage/result/links.js';
import { reportUnknown, toFinding } from '../../../../source/triage/rules/rule.js';
import { clusterOf, membersOf, silentMember } from '../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../support/triage/diagnosis.js';
import { test } from '../../../support/untimed-test.js';

const split: Gap = { probe: 'the search for a second cluster', hides: 'member' };
const objects: Gap = { probe: 'reading objects', hides: 'controllers' };
const host = machineHostFiles('/nonexistent');

function examine(gaps: readonly Gap[], broken?: LinkId, choices = noChoices) {
  const finding = { ...toFinding({ id: 'metrics' }, reportUnknown('', '')), severity: 'critical' } as const;
  const healthy = diagnoseEvidence(clusterOf(membersOf(3)));
  const headline = broken && { ...finding, link: broken };
  return { examined: { ...healthy, headline, observations: { ...healthy.observations, gaps } }, choices };
}

/** Each diagnosis takes `takesMs`. */
async function run(diagnose: (scale: number) => ReturnType<typeof examine>, takesMs = 5_000) {
  const scales: number[] = [];
  const lines: string[] = [];
  const examined = await closeGaps({
    diagnose: async (scale) => {
      scales.push(scale);
      return diagnose(scale).examined;
    },
    listGaps: (each) => listRepairGaps(each, noChoices),
    report: (line) => lines.push(line),
    nowMs: () => scales.length * takesMs,
  });
  assert.equal(lines.length, scales.length - 1);
  return { attempts: scales.length, refusal: refuseGaps({ examined, choices: noChoices })?.reason };
}

test('a gap is closed with more time, or else refused with the name of its probe', async () => {
  assert.deepEqual(await run(() => examine([])), { attempts: 1, refusal: undefined });
  assert.deepEqual(await run((scale) => examine(scale > 1 ? [] : [split])), {
    attempts: 2,
    refusal: undefined,
  });
  const lasting = await run(() => examine([split]));
  assert.equal(lasting.attempts, 3);
  assert.ok(lasting.refusal?.includes(split.probe));
  assert.equal((await run(() => examine([split]), 70_000)).attempts, 2);
});

test('a program that hangs twice is a result, and a gap behind the broken link does not count', async () => {
  assert.deepEqual(await run(() => examine([{ ...split, isTentative: true }])), {
    attempts: 2,
    refusal: undefined,
  });
  assert.deepEqual(await run(() => examine([split, objects], 'host')), { attempts: 1, refusal: undefined });
  assert.equal(refuseGaps(examine([objects], 'api-server')), undefined);
  assert.ok(refuseGaps(examine([objects])));
  assert.ok(refuseGaps(examine([split], 'membership')));
  assert.ok(refuseGaps(examine([split], 'host', { ...noChoices, isNewCluster: true })));
});

test('a late read leaves a gap, and so does a read without resources. A missing file does not', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const probe = async (scale: number) => {
    const read = Promise.withResolvers<string>();
    const probing = collectGaps(() => observeOrDefault(split, read.promise, 'fallback', 2_000), scale);
    t.mock.timers.tick(5_000);
    await new Promise(setImmediate);
    read.resolve('read');
    return probing;
  };
  assert.deepEqual(await probe(1), { value: 'fallback', gaps: [split] });
  assert.deepEqual(await probe(3), { value: 'read', gaps: [] });
  const fail = async (code: string) =>
    (
      await collectGaps(() =>
        observeOrDefault(split, Promise.reject(Object.assign(new Error(code), { code })), ''),
      )
    ).gaps.length;
  assert.deepEqual([await fail('EMFILE'), await fail('ENOENT')], [1, 0]);
});

test('a member that accepts connections and does not respond is a gap, and a member that is gone is none', async (t) => {
  const server = createServer((socket) => socket.on('error', () => undefined).unref()).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const countGaps = async () => {
    const ports = {
      peerTls: { ca: undefined, cert: undefined, key: undefined },
      // Ends the request as its timeout would.
      signal: stop.signal,
      connect: async () => buildProbeFailure('not-asked', ''),
      nowMs: Date.now,
    };
    const former = await collectGaps(() => probeFormerMember(createMember({ peerUrls: [url] }), ports));
    const listed = await collectGaps(() =>
      noteSlowMembers(host, clusterOf([{ ...silentMember(1, 'timeout'), endpoint: url }])),
    );
    return [former.gaps.length, listed.gaps.length];
  };
  const stop = new AbortController();
  server.on('connection', (socket) => socket.once('data', () => stop.abort()));
  assert.deepEqual(await countGaps(), [1, 1]);
  server.close();
  assert.deepEqual(await countGaps(), [0, 0]);
});

test('a gap is a doubt of the plan, and its confirmation covers no later gap', () => {
  const doubt = [{ result: 'caution', doubt: 'incomplete-evidence' }];
  assert.deepEqual(checkGaps(examine([objects], 'member'), []), []);
  assert.partialDeepStrictEqual(checkGaps(examine([split]), []), doubt);
  assert.partialDeepStrictEqual(checkGaps(examine([]), [split]), doubt);
  assert.match(refuseGaps(examine([split]), 'm1')?.reason ?? '', /--confirm m1$/u);
  assert.equal(explainGaps({ ...examine([split]), confirmedGaps: [split] }), undefined);
  assert.ok(explainGaps({ ...examine([split, objects]), confirmedGaps: [split] })?.includes(objects.probe));
});
