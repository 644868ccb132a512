/** Checks `bystander` with the counters of the bystander's own etcd. */

import { insist, type Machine } from '../cluster.js';
import type { Transcript } from '../transcript.js';

/** A transaction that writes shows in the counters of puts and deletions. */
const readingMethod =
  /grpc_method="(?:Range|Txn|Watch|Status|Alarm|Hash|HashKV|Check|AuthStatus|LeaseLeases|LeaseTimeToLive|\w+List|\w+Get)"/u;
const counter = /^(?:grpc_server_started_total|etcd_mvcc_(?:put|delete)_total)\b.* [^0]\S*$/gmu;

async function readCounters({ host }: Machine): Promise<readonly string[]> {
  const metrics = await insist("reading the bystander's metrics", () =>
    fetch(`http://${host.address}:2379/metrics`)
      .then((response) => response.text())
      .catch(() => undefined),
  );
  return (metrics.match(counter) ?? []).filter((line) => !readingMethod.test(line));
}

/** Returns the check to make after each command on the bystander's machine. */
export async function watchBystander(
  machine: Machine,
  transcript: Transcript,
): Promise<(line: string) => Promise<void>> {
  const { process } = machine.supervisor;
  const before = await readCounters(machine);
  return async (line) => {
    if (process?.hasExited !== false) {
      transcript.violate('bystander', `this has stopped the bystander: ${line}`);
      return;
    }
    const names = (await readCounters(machine))
      .filter((each) => !before.includes(each))
      .map((each) => /grpc_method="(\w+)"/u.exec(each)?.[1] ?? 'a write');
    if (names.length > 0) {
      transcript.violate('bystander', `the bystander got ${names.join(', ')} from: ${line}`);
    }
  };
}
