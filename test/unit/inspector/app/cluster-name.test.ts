import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import type { AppState } from '../../../../source/inspector/app/reduce.js';
import { statusRows } from '../../../../source/inspector/app/screen/status-rows.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { withScreen } from '../../../support/inspector/harness.js';
import { hostOf, memberOf } from '../../../support/triage/cluster-evidence.js';
import { pressKeys, showHost } from './sessions.js';

const loopback = '127.0.0.1:2379';
const { peerUrls, clientUrls } = memberOf(3);
const ofMember = hostOf({ name: 'm3', peerUrls, clientUrls });
const ofOtherCluster = {
  ...hostOf({ name: 'other', peerUrls: ['https://192.0.2.1:2380'], clientUrls: ['https://192.0.2.1:2379'] }),
  isSource: false,
};

const cases = [
  { place: 'a master', given: loopback, host: ofMember, header: 'm3', accepted: ['m1', 'm3'] },
  { place: 'a tunnel', given: loopback, host: ofOtherCluster, header: 'm1', accepted: ['m1'] },
  { place: 'a context on a master', given: 'prod', host: ofMember, header: 'prod (m3)', accepted: ['prod'] },
  { place: 'a context elsewhere', given: 'prod', host: ofOtherCluster, header: 'prod', accepted: ['prod'] },
  {
    place: 'an address',
    given: '10.0.0.1:2379',
    host: ofMember,
    header: '10.0.0.1:2379 (m3)',
    accepted: ['10.0.0.1:2379'],
  },
];

for (const { place, given, host, header, accepted } of cases) {
  const listAccepted = (state: AppState, type: string): readonly string[] =>
    ['', 'm1', 'm2', 'm3', 'other', given].filter((name) =>
      pressKeys(state, ...name, 'return').effects.some(({ effect }) => effect.type === type),
    );

  test(`for ${place}, the header says ${header}, and only ${accepted.join(' or ')} confirms`, () =>
    withScreen({ client: new FakeClient(demoCluster).up(), contextName: given, rows: 60 }, async (screen) => {
      const { runtime } = screen.inspector;
      await screen.advance(1_000);
      showHost(screen, host);
      const state = runtime.getState();
      const members = { ...state.members, evidence: state.triage.evidence };
      assert.equal(
        rowText(statusRows({ ...state, members, isPreview: false, budgetPercent: 0 }, 100).left).split(
          '  ',
        )[0],
        ` ${header}`,
      );
      assert.deepEqual(
        listAccepted(pressKeys(state, ...':write', 'return').state, 'allow-changes'),
        accepted,
      );

      await screen.press(':write\r', `${accepted[0]}\r`, ':defrag\r');
      await eventually('the plan', async () => {
        await screen.advance(100);
        return runtime.getState().actions.dialog?.kind === 'confirm';
      });
      showHost(screen, host);
      assert.deepEqual(listAccepted(runtime.getState(), 'run-plan'), accepted);
    }));
}

test('the header keeps a loopback address while no member has responded', () =>
  withScreen({ client: new FakeClient(demoCluster), contextName: loopback }, async (screen) => {
    await screen.advance(1_000);
    assert.match(screen.frame, /^ 127\.0\.0\.1:2379 /u);
  }));
