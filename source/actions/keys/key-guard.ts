import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import type { Limits } from '../../etcd/client/errors.js';
import { mayChange } from '../../etcd/client/granted-keys.js';
import { isApiServerKey, likelyRegistryKey } from '../../kubernetes/codec/registry-key.js';
import { type ProbeOptions, RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { nameKey } from '../edit/selection.js';
import { type RefusedPlan, refusePlan } from '../plans/plan.js';
import type { KeysPorts } from './read-keys.js';

/** The most groups of each sort that are probed. Each costs a few requests. */
const groupsMax = 100;

/**
 * Judges the keys that an action would write: by the user's grants, and by whether an API server keeps them. It probes
 * the first key of each directory. Directories with the name of a kind have a budget of their own, so that a flood of
 * others cannot hide them.
 */
export class KeyGuard {
  readonly #limits: Limits | undefined;
  readonly #kinds = new Map<string, ByteString>();
  readonly #others = new Map<string, ByteString>();
  #directory: ByteString | undefined;
  #proven: ByteString | undefined;
  #forbidden: ByteString | undefined;

  constructor(limits: Limits | undefined) {
    this.#limits = limits;
  }

  /** @param value the key's present or future value, if it is known */
  add(key: ByteString, value?: Uint8Array): void {
    if (this.#forbidden === undefined && this.#limits && !mayChange(this.#limits.grants, toBytes(key))) {
      this.#forbidden = key;
    }
    if (this.#proven === undefined && isApiServerKey(key, value)) {
      this.#proven = key;
    }
    const directory = key.slice(0, key.lastIndexOf('/') + 1);
    if (this.#proven !== undefined || directory === this.#directory) {
      return;
    }
    this.#directory = directory;
    const named = likelyRegistryKey(key);
    const [groups, group] =
      named === undefined
        ? [this.#others, directory.split('/', 3).join('/')]
        : [this.#kinds, named.root + named.resource];
    if (groups.size < groupsMax && !groups.has(group)) {
      groups.set(group, key);
    }
  }

  /** @param bypasses true to allow keys of Kubernetes @throws EtcdError */
  async judge(
    ports: KeysPorts,
    bypasses: boolean,
  ): Promise<RefusedPlan | { readonly isKubernetes: boolean }> {
    if (this.#forbidden !== undefined) {
      return refusePlan(
        `${nameKey(this.#forbidden)} may not be changed by this user: ${this.#limits?.inWords}`,
      );
    }
    const kept = await this.#findKept(ports);
    if (kept === undefined || bypasses) {
      return { isKubernetes: kept !== undefined };
    }
    const reason = `Kubernetes manages keys here, such as ${nameKey(kept)}: use kubectl if it works.`;
    return { ...refusePlan(reason), mayBypass: true };
  }

  async #findKept({ client, signal, registryRoots }: KeysPorts): Promise<ByteString | undefined> {
    if (this.#proven !== undefined) {
      return this.#proven;
    }
    const range: ProbeOptions['range'] = (request) => client.kv.range(request, { signal });
    const [strict, lenient] = [
      new RegistryProbe({ range, isDenialEvidence: true }),
      new RegistryProbe({ range }),
    ];
    for (const key of [...this.#kinds.values(), ...this.#others.values()]) {
      const { kvs } = await range({ key: toBytes(key), serializable: true });
      if ((await strict.isKept(key, kvs[0]?.value, registryRoots)) || (await lenient.isAmongObjects(key))) {
        return key;
      }
    }
    return undefined;
  }
}
