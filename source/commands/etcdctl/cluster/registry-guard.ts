import type { RangeRequest } from '../../../../proto/generated/etcdserverpb.js';
import { fromBytes, prefixEnd } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { spanOf } from '../../../etcd/client/granted-keys.js';
import { isDenied } from '../../../etcd/client/read-failure.js';
import { knownRoots } from '../../../kubernetes/codec/resources.js';
import { RegistryProbe } from '../../../kubernetes/objects/registry-probe.js';
import { requireYes } from '../../shared/ask-line.js';
import type { CommandIo } from '../../shared/command.js';
import type { KeyRange } from '../../shared/key-range.js';
import type { Cluster } from './cluster.js';

/** Asks before a write that reaches the keys of a Kubernetes API server. @throws ExpectedError for "no" */
export async function confirmRegistryWrites(
  cluster: Cluster,
  ranges: readonly KeyRange[],
  io: CommandIo,
): Promise<void> {
  const read = (request: Partial<RangeRequest>) =>
    cluster.request((client, options) => client.kv.range(request, options));
  const probe = new RegistryProbe({ range: read });
  const roots = [...knownRoots, cluster.settings.host?.registryRoot ?? []].flat();

  async function isInRegistry(range: KeyRange): Promise<boolean> {
    const [from, to] = [fromBytes(range.key), spanOf(range).to];
    for (const root of roots.filter((each) => from < prefixEnd(each) && each < to)) {
      if (await probe.hasApiServer(root)) {
        return true;
      }
    }
    // An API server may have any root, and then only its values show it.
    const [first] = await read({ ...range, limit: 1, serializable: true }).then(
      ({ kvs }) => kvs,
      (error: unknown) => (isDenied(error) ? [] : Promise.reject(error)),
    );
    return probe.isKept(first === undefined ? from : fromBytes(first.key), first?.value);
  }

  for (const { key, rangeEnd } of ranges) {
    if (key.length > 0 && (await isInRegistry({ key, rangeEnd }))) {
      const what = rangeEnd.length === 0 ? keyText(key) : `keys in the range from ${keyText(key)}`;
      const question = `Kubernetes manages ${what}, and this write bypasses its API server. Write anyway?`;
      return requireYes({ question, declined: 'nothing was written', hasNoDefault: true }, io);
    }
  }
}
