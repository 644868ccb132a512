/** Helm's releases as kinds of their own. No API server serves them. */

import { helmReleaseKind } from '../../codec/mask.js';
import { textAt } from '../../codec/tree.js';
import type { ObjectKind } from '../kind.js';
import { defineTable, nameOf } from './object-table.js';
import { ageSince, numberAt } from './read-fields.js';

const defineKind = (singular: string, shortName: string): ObjectKind => ({
  group: '',
  version: '',
  kind: helmReleaseKind,
  plural: `${singular}s`,
  singular,
  shortNames: [shortName],
  categories: [],
  isNamespaced: true,
  directory: 'secrets/',
});

/** The latest revision of each release, as in `helm list --all`. */
export const helmReleases = defineKind('helm-release', 'helm');

/** All revisions. They have the name of their release, so that a name selects what `helm history` lists. */
export const helmRevisions = defineKind('helm-revision', 'helm-history');

/** These are views of Secrets. They are not among a catalog's `kinds`, so that nothing is served or undeleted twice. */
export const helmKinds: readonly ObjectKind[] = [helmReleases, helmRevisions];

export const isOfHelm = ({ kind }: ObjectKind): boolean => kind === helmReleaseKind;

/** The default of Helm's `--timeout`. A Helm that was killed leaves its release pending forever. */
const pendingGraceMs = 300_000;

export const helmTable = defineTable({
  columns: 'Name, Revision:integer, Status, Chart, App Version, Age, +Updated, +Driver, Description',
  reads: [],
  cells: (release, nowMs) => [
    nameOf(release),
    numberAt(release, 'revision'),
    ...['status', 'chart', 'appVersion'].map((name) => textAt(release, name)),
    ageSince(textAt(release, 'updated'), nowMs),
    ...['updated', 'driver', 'description'].map((name) => textAt(release, name)),
  ],
  isHealthy: (release, nowMs) => {
    const status = textAt(release, 'status');
    return status.startsWith('pending-')
      ? nowMs - Date.parse(textAt(release, 'updated')) < pendingGraceMs
      : status !== 'failed';
  },
});
