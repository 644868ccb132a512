import type { Tone } from '../../base/text/row.js';
import type { LoggedChange } from '../../keyspace/watch/log-entry.js';

export const changeSigns: Readonly<Record<LoggedChange['type'], readonly [sign: string, tone: Tone]>> = {
  created: ['+', 'added'],
  updated: ['~', 'changed'],
  deleted: ['−', 'removed'],
};
