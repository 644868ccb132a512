import type { OwnMember } from '../../../../local/cluster/own-members.js';
import type { Binding } from '../../../keymap/binding.js';
import { describeProcess, findSelectedProcess, isDown } from '../../own-cluster.js';
import type { MembersEvent, MembersState } from '../../reduce.js';

/** Shortcuts for the processes of the members. They exist only if this program has started them. */

type OwnBinding = Binding<MembersState, MembersEvent>;

const isOffered = ({ own }: MembersState): boolean => own !== undefined;

const findProcess = ({ own, evidence, cursor }: MembersState): OwnMember | undefined =>
  findSelectedProcess(own, evidence, cursor);

/** Enables a shortcut only in some states of the process. */
const explainProcess =
  (...states: readonly OwnMember['state'][]) =>
  (state: MembersState): string | undefined => {
    const member = findProcess(state);
    if (member === undefined) {
      return 'This program did not start that member.';
    }
    return states.includes(member.state) ? undefined : `${member.name} is ${describeProcess(member)} now.`;
  };

const isPaused = (state: MembersState): boolean => findProcess(state)?.state === 'paused';

export const drillsBinding: OwnBinding = {
  keys: ['D'],
  action: 'members.drills',
  changes: 'this-host',
  target: 'none',
  description: 'choose an outage drill, such as losing the leader, or end it (local clusters only)',
  hint: ({ own }) => (own?.drill === undefined ? 'drills' : 'end the drill'),
  isOffered,
  run: ({ own }) => [
    own?.drill === undefined ? { type: 'own-dialog-opened', kind: 'drills' } : { type: 'drill-left' },
  ],
};

export const processBindings: readonly OwnBinding[] = [
  {
    keys: ['s'],
    action: 'members.stop',
    changes: 'this-host',
    description: 'stop the member, or start it again (local clusters only)',
    hint: (state) => (isDown(findProcess(state)) ? 'start' : 'stop'),
    isOffered,
    disabled: explainProcess('starting', 'running', 'paused', 'stopped', 'killed', 'ended'),
    run: (state) => [{ type: 'order-wanted', order: isDown(findProcess(state)) ? 'start' : 'stop' }],
  },
  {
    keys: ['K'],
    action: 'members.kill',
    changes: 'this-host',
    description: 'kill the member, as a power cut does (local clusters only)',
    hint: 'kill',
    isOffered,
    disabled: explainProcess('starting', 'running', 'paused'),
    run: () => [{ type: 'order-wanted', order: 'kill' }],
  },
  {
    keys: ['space'],
    action: 'members.pause',
    changes: 'this-host',
    description: 'pause the process of the member, or resume it (local clusters only)',
    hint: (state) => (isPaused(state) ? 'resume' : 'pause'),
    isOffered,
    disabled: explainProcess('running', 'paused'),
    run: (state) => [{ type: 'order-wanted', order: isPaused(state) ? 'resume' : 'pause' }],
  },
  {
    keys: ['S'],
    action: 'members.restart',
    changes: 'this-host',
    description: 'restart the member (local clusters only)',
    isOffered,
    disabled: explainProcess('running', 'paused'),
    run: () => [{ type: 'order-wanted', order: 'restart' }],
  },
  {
    keys: ['x'],
    action: 'members.network',
    changes: 'this-host',
    description: 'cut the network between the member and others, or join it (local clusters only)',
    hint: 'network',
    isOffered,
    disabled: (state) =>
      state.own?.members.length === 1
        ? 'There is no other member: start etcdscope local --members 3.'
        : findProcess(state) === undefined
          ? 'This program did not start that member.'
          : undefined,
    run: () => [{ type: 'own-dialog-opened', kind: 'network' }],
  },
];
