import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { MomentChoice, MomentData } from '../../actions/rescue/past-moment.js';
import type { Moment } from '../../keyspace/history/moment.js';
import type { Invocation } from '../shared/command.js';
import { createHistoryOpener } from '../shared/history/opener.js';
import { createKeyringOpener } from '../shared/keyring.js';
import { findPastMoment, type PastMoment } from '../shared/moment-flags.js';
import { CommandPast } from '../shared/past.js';
import type { MemberConnection } from './stopped-member.js';

/** Lets a rescue look up the moment of `--at` or `--rev` in the stopped member's data. */
export function chooseMoment(
  wanted: PastMoment,
  { registryRoot }: MemberConnection,
  invocation: Invocation,
): MomentChoice {
  const { io } = invocation;
  const find = async ({ client, ...stopped }: MomentData): Promise<Moment> => {
    if (wanted.kind === 'revision') {
      return { revision: wanted.revision, time: undefined };
    }
    if (client === undefined) {
      throw new ExpectedError("this member's data cannot be read, so that moment is not known: give --rev");
    }
    const openHistory = createHistoryOpener(
      { kind: 'stopped', ...stopped },
      { ...invocation, choosesBase: true },
    );
    const target = { openHistory, openKeyring: createKeyringOpener(invocation), registryRoot };
    try {
      return findPastMoment(wanted, new CommandPast(client, target, io), io, target);
    } finally {
      await openHistory.close?.();
    }
  };
  return { find };
}
