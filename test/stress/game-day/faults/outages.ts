/** Members and hosts that are down or out of reach. */

import { anyShape, canRepair, type Fault, severalVoters } from './fault.js';

export const outageFaults: readonly Fault[] = [
  { name: 'none', shapes: anyShape, cause: async () => undefined },
  { name: 'own-member-stopped', shapes: anyShape, cause: ({ own, act }) => act.stop(own) },
  { name: 'own-member-killed', shapes: anyShape, cause: ({ own, act }) => act.kill(own) },
  { name: 'own-member-frozen', shapes: anyShape, cause: ({ own, act }) => act.freeze(own) },
  {
    name: 'minority-gone',
    shapes: severalVoters,
    cause: ({ others, majority, act }) => act.destroy(...others.slice(0, majority - 1)),
  },
  {
    name: 'majority-gone',
    shapes: severalVoters,
    cause: ({ others, majority, act }) => act.destroy(...others.slice(0, majority)),
  },
  {
    name: 'majority-wiped',
    shapes: severalVoters,
    async cause({ own, others, majority, act, dice }) {
      const wiped = others.slice(0, majority);
      await act.wipe(...wiped);
      act.sendOperator(dice.pick([own, own, ...wiped]));
    },
  },
  {
    name: 'all-wiped',
    fits: canRepair,
    shapes: [1, 3],
    needs: { hasLearner: false, hasBackups: true, usesRepair: true },
    async cause({ own, others, act }) {
      await act.write(own);
      await act.wipe(own, ...others);
    },
  },
  {
    name: 'restored-on-one-host',
    fits: canRepair,
    shapes: anyShape,
    needs: { hasBackups: true },
    async cause({ own, others, act, dice }) {
      await act.write(own);
      await act.restore(own, dice.isOneIn(2) ? dice.drawBelow(5_000) : undefined);
      act.expect({ machine: others[0] ?? own });
    },
  },
  {
    name: 'power-cut',
    shapes: anyShape,
    async cause({ own, others, act, dice }) {
      await act.kill(own, ...others);
      act.boot(...dice.shuffle([own, ...others]).slice(0, dice.drawBelow(others.length + 1)));
    },
  },
  {
    name: 'lone-survivor-restarted',
    shapes: severalVoters,
    async cause({ own, others, act }) {
      await act.destroy(...others);
      await act.kill(own);
      act.boot(own);
    },
  },
  {
    name: 'uneven-survivors',
    shapes: [3, 5, 5],
    async cause({ own, others, act, dice }) {
      const survivors = dice.shuffle([own, ...others.slice(0, 1)]);
      const [behind, ahead] = [survivors.slice(0, 1), survivors.slice(1)];
      await act.kill(...behind);
      await act.write(...ahead);
      await act.destroy(...others.slice(1));
      await act.kill(...ahead.filter(() => dice.isOneIn(3)));
      act.boot(...behind.filter(() => dice.isOneIn(2)));
    },
  },
  {
    name: 'own-host-cut-off',
    shapes: severalVoters,
    async cause({ own, others, act }) {
      await act.cutOff(own);
      await act.write(...others.slice(0, 1));
    },
  },
];
