import assert from 'node:assert/strict';
import { type CopyFacts, planCopy } from '../../../../source/actions/copy/copy-plan.js';
import { measureWrites } from '../../../../source/actions/plans/effects/write-volume.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { printScript } from '../../../support/printed-plans.js';
import { clusterOf, memberId, membersOf, withStatus } from '../../../support/triage/cluster-evidence.js';
import { test } from '../../../support/untimed-test.js';
import { listRefusals } from '../plans/fake-ports.js';

const empty = { equal: 0, otherValue: 0, onlyOnTarget: 0, lost: 0, example: undefined, earlier: undefined };
const earlier = {
  isOfSource: true,
  isSourceBroken: false,
  revision: 9,
  wasComplete: true,
  kept: 0,
  foreign: undefined,
};

const facts: CopyFacts = {
  evidence: clusterOf(membersOf(3)),
  targetName: 'new',
  sourceName: 'old',
  sourceClusterId: 1n,
  sourcePrefix: '/a/',
  targetPrefix: '/a/',
  keys: 1_000,
  bytes: 1_000_000,
  volume: measureWrites(1_000, 1_000),
  revision: 5_000,
  isKubernetes: false,
  target: empty,
  targetRevision: 7,
  hasTargetObjects: false,
  commands: {
    source: noCommandFlags,
    again: ['copy', '/a/', '--to=new'],
  },
  writeLimit: undefined,
  isOnce: false,
  replaces: false,
  dropsLeases: false,
  operationsMax: 128,
};

function plan(change: Partial<CopyFacts>) {
  const planned = planCopy({ ...facts, ...change }, async () => ({ outcome: 'done', message: '' }));
  assert.ok(planned.kind === 'plan', planned.kind);
  return planned.plan;
}

const refusalsOf = async (change: Partial<CopyFacts>) => (await listRefusals(plan(change))).join('; ');

test('the operator confirms with the name of the target', async () => {
  assert.equal(plan({}).confirmation, 'new');
  assert.equal(await refusalsOf({}), '');
});

test('a copy is refused where it would harm the target', async () => {
  const alarms = [{ memberId: memberId(2), alarm: 'NOSPACE' }];
  const filled = { ...empty, equal: 5, otherValue: 2, onlyOnTarget: 1, lost: 3, example: '/a/x\x1b[2J' };
  const begun = { ...empty, equal: 8, earlier: { ...earlier, foreign: '/a/y' } };
  const cases: readonly (readonly [RegExp, Partial<CopyFacts>])[] = [
    [/NOSPACE/u, { evidence: clusterOf([1, 2, 3].map((each) => withStatus(each, { alarms }))) }],
    [/m1 will use about .* of its quota: raise/u, { volume: measureWrites(3_000, 1e6) }],
    [/3 keys of the target would be lost/u, { target: filled }],
    [/somebody else has written \/a\/y on the target/u, { target: begun }],
    [/another copy into this prefix/u, { target: { ...empty, earlier: { ...earlier, isOfSource: false } } }],
    [/may not/u, { writeLimit: 'may not' }],
  ];
  for (const [expected, change] of cases) {
    assert.match(await refusalsOf(change), expected);
    assert.doesNotMatch(await refusalsOf(change), /\x1b/u);
  }
  assert.equal(await refusalsOf({ target: filled, replaces: true }), '');
  assert.match(
    plan({ target: filled, replaces: true }).happens.map(renderPlain).join(' '),
    /REPLACES 2 keys.*DELETES 1 key/u,
  );
});

test('the way back is printed for a source that has begun again, also once it looks like a twin', () => {
  const lost = { ...empty, equal: 3, onlyOnTarget: 57, lost: 57, example: '/a/x' };
  const hasWayBack = (change: Partial<typeof earlier>) =>
    plan({ target: { ...lost, earlier: { ...earlier, isOfSource: false, ...change } } }).next !== undefined;
  assert.deepEqual([{ isOfSource: true }, { isSourceBroken: true }, {}].map(hasWayBack), [true, true, false]);
});

test('--replace does not let a source that lost its data empty the target', async () => {
  const most = { ...empty, equal: 3, onlyOnTarget: 57, lost: 57, example: '/a/x' };
  const cases: readonly (readonly [RegExp, Partial<CopyFacts>])[] = [
    [/went back from revision 9 to 4/u, { revision: 4, target: { ...empty, equal: 3, earlier } }],
    [
      /was restored since/u,
      { target: { ...most, equal: 900, earlier: { ...earlier, isSourceBroken: true } } },
    ],
    [/would only delete 57 keys/u, { keys: 0, target: { ...most, equal: 0 } }],
    [/lacks 57 of the 60/u, { target: { ...most, earlier } }],
    [/lacks 57 of the 60/u, { target: { ...most, earlier: { ...earlier, isOfSource: false } } }],
  ];
  for (const [expected, change] of cases) {
    assert.match(await refusalsOf({ ...change, replaces: true }), expected);
  }
  assert.equal(await refusalsOf({ target: most, replaces: true }), '');
  const interrupted = { ...most, earlier: { ...earlier, wasComplete: false } };
  assert.equal(await refusalsOf({ target: interrupted, replaces: true }), '');
});

test('the way back from a lost source keeps its password from the target, and writes no key to a wrong place', () => {
  const wentBack = { revision: 4, target: { ...empty, equal: 3, earlier } };
  const flags = { ...noCommandFlags, etcdscope: ['--context=new'], unset: ['ETCDCTL_PASSWORD'] };
  const stepsOf = (change: Partial<CopyFacts>) =>
    printScript(plan({ ...wentBack, ...change }).next, flags).join('\n');
  assert.match(stepsOf({}), /^env -u ETCDCTL_PASSWORD etcdscope snapshot save \S+ --context=new$/mu);
  assert.match(stepsOf({}), /^etcdscope undelete --prefix \/a\/ --file=/mu);
  assert.match(stepsOf({ sourcePrefix: '\xff', targetPrefix: '\xff' }), /undelete --prefix --hex ff /u);
  assert.doesNotMatch(stepsOf({}), /secret|--replace/u);
  for (const change of [{ targetPrefix: '/b/' }, { hasTargetObjects: true }]) {
    assert.match(stepsOf(change), /snapshot save/u);
    assert.doesNotMatch(stepsOf(change), /undelete| del /u);
  }
});

test('deletions that the source made since an earlier copy are counted, and need no flag', async () => {
  const target = { ...empty, onlyOnTarget: 57, earlier };
  assert.equal(await refusalsOf({ target, keys: 0 }), '');
  assert.match(plan({ target }).happens.map(renderPlain).join(' '), /DELETES 57 keys/u);
  assert.doesNotMatch(renderPlain(plan({ target }).undo), /^Delete/u);
});

test('room is needed only for keys that are missing', async () => {
  const target = { ...empty, equal: 990, earlier };
  assert.equal(await refusalsOf({ bytes: 3e9, target }), '');
});

test('Kubernetes objects bring their cautions', () => {
  const cautions = plan({ isKubernetes: true }).checks.filter(({ result }) => result === 'caution');
  assert.match(
    cautions
      .map(({ text }) => text)
      .map(renderPlain)
      .join(' '),
    /no API server may run on the target.*restarted/u,
  );
});
