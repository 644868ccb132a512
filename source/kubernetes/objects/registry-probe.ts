/** Finds out whether a key belongs to an API server. Other programs also keep keys below `/registry/`. */

import type { RangeRequest, RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import {
  type ByteString,
  fromBytes,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { isDenied, isUnknownPast } from '../../etcd/client/read-failure.js';
import { isKindDirectory, registrySign } from '../codec/registry-children.js';
import {
  findKindDirectory,
  isApiServerKey,
  isStoredObject,
  likelyRegistryKey,
  splitKindParts,
} from '../codec/registry-key.js';
import { defaultRoot, knownRoots } from '../codec/resources.js';

export interface ProbeOptions {
  readonly range: (request: Partial<RangeRequest>) => Promise<RangeResponse>;
  /**
   * Whether a range that the user may not read counts as evidence: a write must stay refused, but a value
   * must not be blamed.
   */
  readonly isDenialEvidence?: boolean;
}

/** Small directories that every API server fills when it starts. */
const otherSigns = ['ranges/', 'masterleases/', 'apiregistration.k8s.io/'];

/** The number of values to read from a directory, because the first value may be damaged. */
const sampledValues = 3;

/** The maximum number of ranges that one probe reads. Keys can suggest any number of roots. */
const requestsMax = 2_000;

/** Reads evidence of an API server, each range once. Its promises reject with an EtcdError. */
export class RegistryProbe {
  readonly #options: ProbeOptions;
  readonly #found = new Map<string, Promise<boolean>>();

  constructor(options: ProbeOptions) {
    this.#options = options;
  }

  /** True when an API server keeps, or kept, its objects below this root. */
  async hasApiServer(root: ByteString): Promise<boolean> {
    for (const sign of [registrySign(root), ...otherSigns.map((each) => root + each)]) {
      if (await this.holdsObjects(sign)) {
        return true;
      }
    }
    return root === defaultRoot && this.#exists('compact_rev_key');
  }

  /**
   * True when an API server wrote this value, or would read it as an object of one of its kinds.
   * @param roots further known roots of registries
   */
  async isKept(
    key: ByteString,
    value: Uint8Array | undefined,
    roots: Iterable<ByteString> = [],
  ): Promise<boolean> {
    if (isApiServerKey(key, value)) {
      return true;
    }
    const root =
      [...knownRoots, ...roots].find((each) => key.startsWith(each)) ?? likelyRegistryKey(key)?.root;
    const directory = root === undefined ? undefined : findKindDirectory(root, key);
    if (root === undefined || directory === undefined) {
      return false;
    }
    const [first = '', plural] = directory;
    const isServed =
      (await this.hasApiServer(root)) &&
      (isKindDirectory(first) ||
        !first.includes('.') ||
        (await this.#exists(`${root}apiextensions.k8s.io/customresourcedefinitions/${plural}.${first}`)));
    return isServed || this.holdsObjects(`${root}${directory.join('/')}/`);
  }

  /** True for a key next to objects of a kind that this program does not know, such as one of a newer Kubernetes. */
  async isAmongObjects(key: ByteString): Promise<boolean> {
    const directory = `${defaultRoot}${splitKindParts(key.slice(defaultRoot.length)).join('/')}/`;
    return key.startsWith(directory) && this.holdsObjects(directory);
  }

  holdsObjects(directory: ByteString): Promise<boolean> {
    const request = {
      key: rangeStart(directory),
      rangeEnd: rangeEnd(prefixEnd(directory)),
      limit: sampledValues,
    };
    return this.#read(directory, request, ({ kvs }) =>
      kvs.some(({ key, value }) => isStoredObject(fromBytes(key), value)),
    );
  }

  #exists(key: ByteString): Promise<boolean> {
    return this.#read(key, { key: toBytes(key), keysOnly: true }, ({ kvs }) => kvs.length > 0);
  }

  #read(
    id: string,
    request: Partial<RangeRequest>,
    judge: (response: RangeResponse) => boolean,
  ): Promise<boolean> {
    const { range, isDenialEvidence = false } = this.#options;
    const known = this.#found.get(id);
    if (known !== undefined || this.#found.size >= requestsMax) {
      return known ?? Promise.resolve(isDenialEvidence);
    }
    const found = range({ ...request, serializable: true }).then(judge, (error: unknown) => {
      if (isDenied(error)) {
        return isDenialEvidence;
      }
      if (isUnknownPast(error)) {
        return false;
      }
      this.#found.delete(id);
      throw error;
    });
    this.#found.set(id, found);
    return found;
  }
}
