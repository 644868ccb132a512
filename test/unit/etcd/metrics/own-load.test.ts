import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeFailures } from '../../../../source/etcd/metrics/failure-codes.js';
import { LoadHistory, omitOwnStart } from '../../../../source/etcd/metrics/load-history.js';
import { type MetricsReading, readMetricsPage } from '../../../../source/etcd/metrics/reading.js';

interface Totals extends Pick<MetricsReading, 'ownRefusals'> {
  readonly reads?: number;
  readonly compacted?: number;
}

/** The readings are 2 s apart. */
function sample(...all: readonly Totals[]) {
  const history = new LoadHistory();
  for (const [index, { reads = 500, compacted = 0, ...own }] of all.entries()) {
    const page = `etcd_server_has_leader 1
etcd_server_proposals_pending 0
grpc_server_msg_received_total{grpc_method="Range"} ${reads}
grpc_server_handled_total{grpc_code="OutOfRange",grpc_method="Range",grpc_type="unary"} ${compacted}
`;
    history.addReading({ ...(readMetricsPage(page, index * 2_000) ?? assert.fail()), ...own });
  }
  return history.samples;
}

const own = (before: number, after: number) => ({
  before: { OutOfRange: before },
  after: { OutOfRange: after },
});

test('failures leave out the own reads, also those that fail while a page is read, but not other clients’ reads', () => {
  const samples = sample(
    { compacted: 106 },
    { compacted: 126, ownRefusals: own(18, 22) },
    { compacted: 149, ownRefusals: own(43, 43) },
    { compacted: 163, ownRefusals: own(47, 47) },
  );
  assert.deepEqual(
    samples.map(({ figures }) => [figures?.failures, describeFailures([figures], 80)]),
    [
      [0, undefined],
      [0, undefined],
      [5, 'failures 5/s OutOfRange'],
    ],
  );
});

test('the inspector’s start is no peak, but a later burst and a steady load stay', () => {
  const listRates = (...rates: readonly number[]) => {
    let reads = 500;
    const totals = [0, ...rates].map((rate) => {
      reads += 2 * rate;
      return { reads };
    });
    return omitOwnStart(sample(...totals)).map(({ figures }) => figures?.requests);
  };
  assert.deepEqual(listRates(60, 30, 2, 2), [2, 2]);
  assert.deepEqual(listRates(60), [60]);
  assert.deepEqual(listRates(60, 60, 60), [60, 60, 60]);
  assert.deepEqual(listRates(2, 2, 2, 2, 2, 60, 2), [2, 2, 2, 2, 2, 60, 2]);
});
