import { drills } from '../../../members/drills.js';
import { explainNoDrill } from '../../../members/own-cluster.js';
import type { Command } from './command.js';

/** The drills, by name. They exist only on a cluster that this program has started. */
export const drillCommands: readonly Command[] = drills.map((drill) => ({
  name: `drill-${drill.id}`,
  description: `${drill.description} (local clusters only)`,
  keys: '',
  isChange: true,
  isOffered: ({ members }) => members.own !== undefined,
  disabled: ({ members }) => members.own && explainNoDrill(members.own, drill),
  run: () => [{ to: 'members', event: { type: 'drill-wanted', id: drill.id } }],
}));
