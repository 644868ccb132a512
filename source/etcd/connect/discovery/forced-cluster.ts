/** Finds `force-new-cluster` in the files from which a member is started. */

import { guardMemberData, type HostFiles } from '../../../host/host-files.js';
import { settingsFromArguments } from '../../../host/settings.js';
import type { HostEtcd } from '../../distributions/installation.js';
import { distributionOf } from '../../distributions/registry.js';
import type { Candidate, DiscoveryPlace } from './candidate.js';
import { ignoreUnreadable } from './optional-files.js';
import { readRancherFlags } from './rancher-flags.js';

const flag = 'force-new-cluster';
/** The flag or its variable, in a line that is no comment. */
const mention = /^(?![ \t]*[#;]).*force[-_]new[-_]cluster(?![-_])/imu;

/** Probes a place, and adds to its member the files that set the flag. @throws ConnectionError */
export async function probePlace(place: DiscoveryPlace, host: HostFiles): Promise<Candidate | undefined> {
  const paths = new Set<string>();
  const read: HostFiles['read'] = (path) => {
    paths.add(path);
    return host.read(path);
  };
  const candidate = await place.detect({ ...host, read });
  if (candidate?.etcd?.dataDirectory !== undefined) {
    guardMemberData(candidate.etcd.dataDirectory, candidate.etcd.walDirectory);
  }
  if (candidate?.etcd === undefined || !(await isForced(candidate.etcd, host))) {
    return candidate;
  }
  const forceNewClusterIn: string[] = [];
  for (const path of paths) {
    const text = await host.read(path).catch(() => '');
    if (mention.test(text.toString()) && !path.endsWith('/db/etcd/config')) {
      forceNewClusterIn.push(path);
    }
  }
  return { ...candidate, etcd: { ...candidate.etcd, forceNewClusterIn } };
}

/** k3s and RKE2 write etcd's configuration at each start, so only the flags that they are given count. */
async function isForced({ installation, settings }: HostEtcd, host: HostFiles): Promise<boolean> {
  const { rancherProgram } = distributionOf(installation);
  const flags = rancherProgram && (await ignoreUnreadable(readRancherFlags(host, rancherProgram)));
  const passed = flags?.listValues('etcd-arg').map((text) => text.replace(/^-*/u, '--'));
  return hasForcingFlag(passed === undefined ? settings : settingsFromArguments(passed));
}

export function hasForcingFlag(settings: HostEtcd['settings']): boolean {
  const value = settings?.get(flag);
  // The spellings of false in Go's flags and in YAML 1.1.
  return value !== undefined && !/^(?:|0|f|false|n|no|off)$/iu.test(value);
}
