import { join } from 'node:path';
import { seededRandom } from '../../../support/seeded-random.js';
import { saveActs } from '../judge/marks.js';
import { keepFiles, listFailures, type Outcome } from '../outcome.js';
import { Court, judgeShare, knownShareMin, openHistory } from './court.js';
import { backupName, Play, type PlayOptions } from './play.js';

/** Plays a seed on a real control plane, and judges the log of each member, meanwhile and afterwards. */
export async function runControlPlane(options: PlayOptions): Promise<Outcome> {
  await using cleanup = new AsyncDisposableStack();
  const play = await Play.start(options, cleanup);
  const { members } = play;
  const { truth, acts, etcd } = members;
  const record = {
    truth,
    acts,
    backupPath: join(etcd.directory, backupName),
    catchUp: () => members.catchUp(),
  };
  const court = new Court(record, seededRandom(options.seed), options.isShort ? 4 : 40);
  // These histories stay open while their logs are cut and purged, and their members restart.
  const followers = members.list.map((member) => ({
    member,
    history: cleanup.adopt(openHistory(member, []), (history) => history.close()),
  }));
  for (const step of play.drawSteps()) {
    await step();
    for (const { member, history } of followers) {
      await court.judgeMeanwhile('followed', member, history);
    }
    if (!options.isShort) {
      const purged = members.at(1);
      const history = openHistory(purged, []);
      await court.judgeMeanwhile('opened', purged, history);
      await history.close();
    }
  }
  await play.stopKubernetes();
  for (const member of members.list) {
    await court.judgeMember(member);
  }
  // In the short form, one unlucky stretch is a large part of a log.
  const failures = [
    ...listFailures(court.cases),
    ...judgeShare(court.cases, options.isShort ? 0.9 : knownShareMin),
  ];
  if (failures.length === 0) {
    return { cases: court.cases, failures, directory: undefined };
  }
  await members.catchUp();
  const directory = keepFiles(etcd.directory, truth);
  saveActs(join(directory, 'acts.json'), acts);
  return { cases: court.cases, failures, directory };
}
