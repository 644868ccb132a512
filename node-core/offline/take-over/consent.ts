import { dirname } from 'node:path';
import { listOthers } from '../../server/proposals/forced-cluster.js';
import { formatOwnCommand } from '../../shared/own-command.js';
import { shellWord } from '../../shared/shell-word.js';
import type { EtcdPlaces } from '../../storage/import/import-database.js';
import type { EtcdLog } from '../open/etcd-log.js';
import { readClusterVersion } from './cluster-version.js';
import { describeData } from './describe.js';
import { TakeOverError } from './errors.js';
import { withStoppedEtcd } from './stopped-etcd.js';

/** Permissions that the operator gives by flags. */
export interface Consent {
  /** `--take-over` */
  readonly takesOver: boolean;
  /** `--force-new-cluster` */
  readonly forcesNewCluster: boolean;
}

/**
 * Refuses the data of an etcd unless the operator has allowed to take it over. Nothing is changed.
 * @throws TakeOverError, and the errors of `withStoppedEtcd`
 */
export async function requireConsent(places: EtcdPlaces, consent: Consent): Promise<void> {
  await withStoppedEtcd(places, async (etcd) => {
    const { log } = etcd;
    requireMember(log, places);
    const isShared = listOthers(log, log.identity.memberId).length > 0;
    if (consent.takesOver && (!isShared || consent.forcesNewCluster)) {
      return;
    }
    const directory = dirname(places.member);
    const isOneWay = /^3\.[0-4]\./u.test(await readClusterVersion(etcd.database, log.entries));
    const flags = `--data-dir ${shellWord(directory)} --take-over${isShared ? ' --force-new-cluster' : ''}`;
    throw new TakeOverError(
      `${directory} has the data of an etcd that may still be running: ${await describeData({ ...places, ...etcd })}. ` +
        `Once that etcd is stopped permanently${isShared ? ', and the other members, too' : ''}, take its data over: ` +
        `etcdscope node ${flags}. ${adviseCopy(isOneWay, isShared)}` +
        `To only inspect it: ${formatOwnCommand('none', 'open', directory)}`,
    );
  });
}

function adviseCopy(isOneWay: boolean, isShared: boolean): string {
  if (isOneWay) {
    return 'Copy the directory before, because etcd 3.4 cannot start there afterwards. ';
  }
  return isShared ? 'Copy the directory before, because --force-new-cluster cannot be undone. ' : '';
}

function requireMember({ voters, learners, identity }: EtcdLog, { member }: EtcdPlaces): void {
  if (!voters.has(identity.memberId) && !learners.has(identity.memberId)) {
    const directory = dirname(member);
    throw new TakeOverError(
      `the etcd of ${directory} was removed from its cluster, and cannot continue. To bring back what it has: ` +
        `${formatOwnCommand('none', 'snapshot', 'save', 'rescued.db', '--file', directory)}, then ${formatOwnCommand('none', 'snapshot', 'restore', 'rescued.db')}`,
    );
  }
}
