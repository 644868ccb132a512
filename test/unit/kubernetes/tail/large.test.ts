import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { finishSteps, type Steps } from '../../../../source/base/steps.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { TailFollower } from '../../../../source/kubernetes/tail/follow.js';
import { TailSelection } from '../../../../source/kubernetes/tail/selection.js';
import type { TailModel } from '../../../../source/kubernetes/tail/tail-model.js';
import { surveyModel, TailPicture } from '../../../../source/kubernetes/tail/tail-picture.js';
import {
  crashingStatus,
  deployment,
  ownedBy,
  podEvent,
  readyStatus,
  replica,
  replicaSet,
  type StoredValue,
  storeObject,
  waitingStatus,
} from '../../../support/kubernetes/workloads.js';
import { FakeObjects, follow, listRows, settle } from './fake-objects.js';

const nowMs = Date.UTC(2026, 10, 21, 10);
const room = { columns: 120, rows: 40 };
const allPods = (): TailSelection => new TailSelection([{ kind: 'Pod' }]);

/** The tail takes the name of an object from its key. */
const copy = ({ key, value }: StoredValue, count: number): readonly StoredValue[] =>
  Array.from({ length: count }, (_, at) => ({ key: `${key}${at}`, value }));

/** Returns the most reads of the pods' fields in one step. */
function countReads(model: TailModel): <Result>(steps: Steps<Result>) => [Result, number] {
  let reads = 0;
  for (const pod of model.pods.values()) {
    for (const field of ['name', 'restarts', 'health', 'crashMs'] as const) {
      const value = pod[field];
      Object.defineProperty(pod, field, {
        get: () => {
          reads += 1;
          return value;
        },
      });
    }
  }
  return (steps) => {
    for (let most = 0; ;) {
      reads = 0;
      const next = steps.next();
      most = Math.max(most, reads);
      if (next.done === true) {
        return [next.value, most];
      }
    }
  };
}

describe('the tail of a large cluster', () => {
  const pods = 5_000;
  const standalone = storeObject('Pod', 'alone-', 0, {}, { status: readyStatus(0) });
  const jobPods = Array.from({ length: pods }, (_, at) => {
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: ownedBy('Job', `job-${at}`),
      status: readyStatus(0),
    };
    return { key: `/registry/pods/shop/job-${at}-x`, value: Buffer.from(JSON.stringify(pod)) };
  });
  for (const [shape, objects] of [
    ['a healthy workload', copy(replica('web-a1-', 0, readyStatus(0)), pods)],
    ['a workload that crashes', copy(replica('web-a1-', nowMs, crashingStatus(nowMs)), pods)],
    ['pods without a workload', copy(standalone, pods)],
    ['a workload for each pod', jobPods],
  ] as const) {
    test(`visits only a part of the pods in each step: ${shape}`, async () => {
      const follower = await follow(new FakeObjects(objects, nowMs));
      assert.ok(follower.model);
      const run = countReads(follower.model);
      const [survey, surveyReads] = run(surveyModel(follower.model, allPods(), nowMs));
      const picture = new TailPicture(follower, allPods(), nowMs, undefined, survey);
      const [, listReads] = run(picture.layOutInSteps(room, { filter: 'shop' }));
      const [{ lines }, openedReads] = run(picture.layOutInSteps(room, { opened: survey.views[0]?.id }));
      assert.equal(
        new Set(lines.flatMap(({ objectKey }) => objectKey ?? [])).size,
        objects === jobPods ? 1 : pods,
      );
      for (const reads of [surveyReads, listReads, openedReads]) {
        assert.ok(reads > 0 && reads < pods, `${reads} reads in one step`);
      }
    });
  }

  test('applies the changes that have waited for a picture in several turns', async () => {
    const source = new FakeObjects([], nowMs);
    const sizes = [0];
    const follower: TailFollower = new TailFollower({
      ...{ source, namespaces: [], signal: new AbortController().signal },
      nowMs: () => nowMs,
      sleep: async () => void sizes.push(follower.model?.pods.size ?? 0),
      onChange: () => undefined,
    });
    void follower.run();
    await settle();
    await follower.hold(async () => {
      for (const pod of copy(replica('web-a1-', 0, readyStatus(0)), 1_000)) {
        source.write(pod);
      }
      source.deliver();
      await settle();
      assert.equal(follower.model?.pods.size, 0);
    });
    await settle();
    assert.equal(sizes.at(-1), 1_000);
    assert.ok(sizes.every((size, at) => size - (sizes[at - 1] ?? 0) <= 100));
  });

  test('shows the troubles that it has read so far, and claims nothing about the other pods', async () => {
    const source = new FakeObjects(
      [
        deployment('api', 'api:1', 10),
        ...copy(replica('api-a1-', 0, readyStatus(0)), 10),
        deployment('web', 'web:2', 2_001),
        replicaSet('web', 'a1', 'web:1', 1, 0),
        replicaSet('web', 'b2', 'web:2', 2, nowMs),
        replica('web-a1-', 0, waitingStatus(0)),
        podEvent('web-a1-', 'FailedMount', 'no such secret', nowMs),
        storeObject(
          'Event',
          'web.1',
          nowMs,
          {},
          {
            involvedObject: { kind: 'Deployment', name: 'web' },
            reason: 'FailedCreate',
            lastTimestamp: new Date(nowMs).toISOString(),
          },
        ),
        ...copy(replica('web-b2-', 0, readyStatus(0)), 2_000),
        deployment('zoo', 'zoo:1', 1),
        replica('zoo-a1-x', 0, readyStatus(0)),
      ],
      nowMs,
    );
    const selection = allPods();
    const draw = (model: TailModel): string => {
      const survey = finishSteps(surveyModel(model, selection, nowMs));
      const picture = new TailPicture(follower, selection, nowMs, undefined, survey);
      return [picture.status.text, picture.summary, ...listRows(picture.layOut(room)).map(rowText)].join(
        '\n',
      );
    };
    const texts: string[] = [];
    const follower: TailFollower = new TailFollower({
      ...{ source, namespaces: [], signal: new AbortController().signal },
      nowMs: () => nowMs,
      sleep: async () => void (follower.partialModel && texts.push(draw(follower.partialModel))),
      onChange: () => undefined,
    });
    const { model } = await follower.read(new AbortController().signal);
    assert.ok(texts.length > 10);
    for (const text of texts) {
      assert.match(text, /^reading.*2 workloads so far: 1 in trouble\n▲ Not all pods are read yet/su);
      assert.match(text, /web-a1- .*FailedMount.*shop\/api +10 pods so far/su);
      assert.doesNotMatch(text, /ready|✔|zoo|no pods|FailedCreate/u);
    }
    assert.match(draw(model), /^live.*2,000\/2,001 new ready.*shop\/zoo +1\/1 ready/su);
    assert.doesNotMatch(draw(model), /so far|Not all pods|no longer/u);
  });
});
