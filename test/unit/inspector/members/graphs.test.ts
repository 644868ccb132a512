import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CallOptions } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { writeExamplePage } from '../../../support/etcd/example-page.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import {
  assertGolden,
  type Screen,
  type ScreenOptions,
  startMs,
  withScreen,
} from '../../../support/inspector/harness.js';
import { silence } from '../../../support/inspector/troubled-cluster.js';

/** Each member serves 100 ranges and 20 puts a second since its start, and 2 puts a second fail. */
class LoadedCluster extends FakeClient {
  nowMs = () => startMs;
  startedMs = startMs - 3_600_000;
  values: Record<string, number> = {};
  pages = 0;
  isIdle = false;

  override async metricsPage(endpoint: string): Promise<string> {
    this.pages += 1;
    const seconds = this.isIdle ? 3_600 : (this.nowMs() - this.startedMs) / 1000;
    return writeExamplePage({
      serverId: demoCluster.members.find((member) => member.endpoint === endpoint)?.id.toString(16) ?? '',
      startedAtSeconds: this.startedMs / 1000,
      walFsync: [[0.003, Math.round(20 * seconds)]],
      backendCommit: [[0.006, 500]],
      roundTrips: {},
      values: {
        'grpc_server_msg_received_total{grpc_method="Range"}': 100 * seconds,
        'grpc_server_msg_received_total{grpc_method="Put"}': 20 * seconds,
        'grpc_server_handled_total{grpc_code="Internal",grpc_method="Put",grpc_type="unary"}': 2 * seconds,
        etcd_network_client_grpc_sent_bytes_total: 5e6 * seconds,
        etcd_network_client_grpc_received_bytes_total: 1e6 * seconds,
        etcd_debugging_mvcc_compact_revision: -1,
        process_cpu_seconds_total: 0.4 * seconds,
        ...this.values,
      },
    });
  }
}

function withLoad(
  { isIdle = false, ...options }: Omit<ScreenOptions, 'client'> & { readonly isIdle?: boolean },
  use: (screen: Screen, client: LoadedCluster) => Promise<void>,
): Promise<void> {
  const client = new LoadedCluster(demoCluster).up();
  client.isIdle = isIdle;
  return withScreen({ client, ...options }, async (screen) => {
    client.nowMs = () => screen.clock.nowMs();
    await screen.press('4');
    await screen.advance(10_000);
    await use(screen, client);
  });
}

test('graphs show the rates of the last interval, and a missing metric is unknown', () =>
  withLoad({ rows: 50 }, async ({ frame }) => {
    assert.match(frame, /requests +120\/s [·.]*█+ 120\/s/u);
    assert.match(frame, /Range +100\/s.*\n.*Put +20\/s/u);
    assert.match(frame, /failures +2\/s/u);
    assert.match(frame, /client traffic +6\.0 MB\/s/u);
    assert.match(frame, /CPU +40 %/u);
    assert.match(frame, /commit p99 +idle/u);
    assert.match(frame, /watchers +unknown ·*○+ +unknown/u);
  }));

for (const [columns, rows, environment] of [
  [80, 24, { TERM: 'linux' }],
  [120, 40, {}],
  [160, 50, {}],
] as const) {
  test(`at ${columns}×${rows} a restart is a gap without a spike, and events have marks`, () =>
    withLoad({ columns, rows, environment }, async (screen, client) => {
      client.startedMs = screen.clock.nowMs();
      await screen.advance(8_000);
      client.values['etcd_debugging_mvcc_compact_revision'] = 1_000;
      await screen.advance(8_000);
      client.values['etcd_disk_backend_defrag_duration_seconds_count'] = 3;
      await screen.advance(8_000);
      assert.match(screen.frame, /requests +120\/s [·.]*[█#]+[○?]{1,2}[█#]+ 120\/s/u);
      assert.match(screen.frame, / R [─-]+ C [─-]+ D /u);
      if (columns <= 120) {
        assertGolden(screen, `members-graphs-${columns}x${rows}`);
      }
    }));
}

test('a member that does not respond keeps its history, and the overview counts only the others', () =>
  withLoad({}, async (screen, client) => {
    await screen.resize(120, 40);
    await screen.press('0');
    assert.match(screen.frame, /requests \S+ +360\/s.*sent +\S+ +15\.0 MB\/s.*failures 6\/s Internal/su);
    await screen.press('4', 'G');
    silence(client, 'm3');
    await screen.advance(6_000);
    assert.match(screen.frame, /requests +120\/s [·.]*█+○+ unknown/u);
    assert.match(screen.frame, /most requests: m1, 120\/s/u);
    await screen.press('0');
    assert.match(screen.frame, /Load ─ 2 of 3 members.*requests \S+ +240\/s/su);
  }));

/** Makes the pages and the status of all members take `delayMs` on the screen's clock, or run into their timeout. */
function slowDown(screen: Screen, client: LoadedCluster, delayMs: number): void {
  const wait = (timeoutMs = Number.POSITIVE_INFINITY) =>
    new Promise<void>((resolve, reject) => {
      screen.clock.after(Math.min(delayMs, timeoutMs), () =>
        delayMs > timeoutMs ? reject(new EtcdError('timeout', 'No response came in time.', '')) : resolve(),
      );
    });
  const [{ status }, metricsPage] = [client.maintenance, client.metricsPage.bind(client)];
  Object.assign(client.maintenance, {
    status: (options?: CallOptions) => wait(options?.timeoutMs).then(() => status(options)),
  });
  Object.assign(client, {
    metricsPage: (url: string, options?: CallOptions) =>
      wait(options?.timeoutMs).then(() => metricsPage(url)),
  });
}

test('the graphs have no gap while every response takes five seconds', () =>
  withLoad({}, async (screen, client) => {
    slowDown(screen, client, 5_000);
    for (let count = 0; count < 8; count += 1) {
      await screen.advance(10_000);
      assert.match(screen.frame, /requests +120\/s [·.]*█+ 120\/s/u);
    }
    assert.match(screen.frame, / 10:43:\d\d +│/u, screen.frame);
  }));

test('the graphs of a member that hangs turn unknown within a minute', () =>
  withLoad({}, async (screen, client) => {
    slowDown(screen, client, 3_600_000);
    await screen.advance(60_000);
    assert.match(screen.frame, /requests +120\/s [·.]*█+○+ unknown/u);
  }));

test('at 80×24 each graph is at least two rows high, and the axis marks the bar of a full minute', () =>
  withLoad({}, async (screen, client) => {
    // The session began at 10:42:07, so the member restarts in the first interval after 10:43:00.
    await screen.advance(44_000);
    client.startedMs = screen.clock.nowMs();
    await screen.advance(20_000);
    const rowOf = (text: string): number => screen.lines.findIndex((line) => line.includes(text));
    const rows = ['Load of m1', '│ requests', '│ fsync p99'].map(rowOf);
    for (const [index, row] of rows.slice(1).entries()) {
      assert.ok(row - (rows[index] ?? row) >= 2, screen.frame);
    }
    const columnOf = (row: string, sign: string): number => screen.lines[rowOf(row)]?.indexOf(sign) ?? -1;
    assert.equal(columnOf('↑10:43', '↑10:43'), columnOf('│ requests', '○'), screen.frame);
    assert.match(screen.frame, /FSYNC is the p99 of the last \d+s/u);
  }));

test('two events in the same interval both get their mark', () =>
  withLoad({}, async (screen, client) => {
    client.values['etcd_debugging_mvcc_compact_revision'] = 1_000;
    client.values['etcd_disk_backend_defrag_duration_seconds_count'] = 3;
    await screen.advance(8_000);
    assert.match(screen.frame, /─ DC ─/u);
  }));

test('metrics are read often only while the pane has the focus', () =>
  withLoad({ columns: 120, rows: 40, isIdle: true }, async (screen, client) => {
    client.pages = 0;
    await screen.advance(24_000);
    assert.equal(client.pages, 3 * 12);
    await screen.press('1');
    client.pages = 0;
    await screen.advance(24_000);
    assert.ok(client.pages <= 3 * 2, `${client.pages} pages`);
  }));

test('a screen reader gets the figures without the bars', () =>
  withLoad({ environment: { INK_SCREEN_READER: 'true' }, rows: 60 }, async ({ frame }) => {
    assert.match(frame, /^requests, 120\/s, 120\/s/mu);
    assert.match(frame, /^failures 2\/s Internal, .*commit p99 idle/mu);
    assert.doesNotMatch(frame, /[▁-█─○·═■]/u);
  }));

test('refusals become a warning within 26 s in any pane, and the warning ends with them', () =>
  withLoad({ columns: 120 }, async (screen, client) => {
    await screen.press('1');
    const denied =
      'grpc_server_handled_total{grpc_code="PermissionDenied",grpc_method="Put",grpc_type="unary"}';
    for (let second = 2; second <= 26; second += 2) {
      client.values[denied] = 10 * second;
      await screen.advance(2_000);
    }
    assert.match(screen.frame, /▲.* refuse .* Put requests/u);
    await screen.advance(16_000);
    assert.doesNotMatch(screen.frame, /▲/u);
  }));
