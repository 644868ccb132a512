/** Recognizes the pods of a StatefulSet by their DNS names, because a client sees nothing else of how they are run. */

import { findUrlHost } from '../../host/network/address-syntax.js';
import type { StatefulSet } from './installation.js';

/** Its names have only the characters of a DNS label, so they are shell words. */
export interface Pod {
  readonly name: string;
  readonly ordinal: number;
  readonly set: StatefulSet;
}

const label = '[a-z\\d][a-z\\d-]{0,62}';
const podHost = new RegExp(
  `^(${label})-(\\d{1,4})\\.(${label})(?:\\.(${label})\\.svc(?:\\.[a-z\\d.-]*)?)?$`,
  'u',
);

/**
 * A pod is `SET-N.SERVICE.NAMESPACE.svc…`, or `SET-N.SERVICE` as in etcd's manual. The short form counts only if the
 * service is named after etcd, because `etcd-1.lan` is a host.
 */
export function findPod([url = '']: readonly string[]): Pod | undefined {
  const [, name, ordinal, service = '', namespace] = podHost.exec(findUrlHost(url)) ?? [];
  return name === undefined || (namespace === undefined && !service.includes('etcd'))
    ? undefined
    : {
        name: `${name}-${ordinal}`,
        ordinal: Number(ordinal),
        set: { kind: 'stateful-set', name, namespace },
      };
}

export const isInSet = (pod: Pod | undefined, { name, namespace }: StatefulSet): pod is Pod =>
  pod?.set.name === name && pod.set.namespace === namespace;

/** Returns the StatefulSet that has all of these members. @param urls the URLs of each member */
export function findCommonSet(urls: readonly (readonly string[])[]): StatefulSet | undefined {
  const pods = urls.map(findPod);
  const set = pods[0]?.set;
  return set !== undefined && pods.every((pod) => isInSet(pod, set)) ? set : undefined;
}
