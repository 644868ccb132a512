import type { EtcdVersion } from '../../../support/etcd/etcd-binaries.js';
import type { Machine } from '../cluster.js';
import type { Dice } from '../dice.js';
import type { Host } from '../hosts/host.js';
import type { Layout } from '../layouts/layout.js';
import type { Scenario } from '../scenario.js';
import type { Sabotage } from './sabotage.js';

export interface Stage {
  readonly scenario: Scenario;
  /** The voter on the host where the operator begins, unless the fault sends the operator elsewhere. */
  readonly own: Machine;
  /** The other voters, in random order. */
  readonly others: readonly Machine[];
  readonly learner: Machine | undefined;
  /** The smallest number of voters whose loss ends the quorum. */
  readonly majority: number;
  readonly act: Sabotage;
  readonly dice: Dice;
}

/** After a fault, some voter that still exists has data, or a backup or another cluster has a copy, unless none has run. */
export interface Fault {
  readonly name: string;
  /** The numbers of voters to choose from. */
  readonly shapes: readonly number[];
  /** The choices that are not left to the seed. */
  readonly needs?: Partial<
    Pick<
      Scenario,
      | 'hasLearner'
      | 'isDataMounted'
      | 'takesSnapshots'
      | 'hasBackups'
      | 'usesRepair'
      | 'login'
      | 'carelessRounds'
    >
  >;
  /** The hosts on which etcd is installed, but has never run. The cluster does not list the last voter yet. */
  readonly unstarted?: 'last voter' | 'all';
  /** More flags for each etcd. */
  readonly flags?: Readonly<Record<string, string>>;
  /** False where the fault cannot happen. */
  fits?(layout: Layout, version: EtcdVersion): boolean;
  /** Gives a host a past, before the first start of its etcd. */
  prepare?(host: Host, scenario: Scenario): Promise<void>;
  cause(stage: Stage): Promise<void>;
}

/** The truth about one host, which the program has to find and the operator has to repair. */
export interface Trouble {
  readonly machine: Machine;
  /** The ids of the start failures that are true of the host. Triage must name one, and no other. */
  readonly causes?: readonly string[];
  /** The flag, without dashes, that the finding of the cause must name. */
  readonly setting?: string;
  /** True if the member has had no data yet. The first triage must then advise no recovery. */
  readonly hasNeverRun?: boolean;
  /** True if the member looks new, but the operator knows that it has had data. */
  readonly hidesData?: boolean;
  /** True if the operator begins with `repair --from`. */
  readonly wantsRestore?: boolean;
  /** For a member that serves: the rule that must have a critical finding. */
  readonly criticalRule?: string;
  /** For a fault that comes and goes: the rule that must have a warning or a critical finding, until `isRepaired`. */
  readonly problemRule?: string;
  readonly handWork?: HandWork;
  /** A command that the fault has interrupted. The operator types it after each triage, until the trouble is repaired. */
  readonly job?: string;
  /** The arguments of a command that the operator tries once, before the first triage. */
  readonly errand?: string;
  /** True if the remedy is a restart, and then what the next triage prints. */
  readonly hasTwoStages?: boolean;
  /** For trouble that a write does not show. */
  isRepaired?(): Promise<boolean>;
}

/** A remedy that no command can be. It is done once triage has named the trouble, and has printed all of `names`. */
export interface HandWork {
  /** Follows "the operator". */
  readonly description: string;
  readonly names: readonly string[];
  /** Matches a printed command that does the same. Then it is left to that command. */
  readonly command?: RegExp;
  perform(): Promise<void> | void;
}

export const canRepair = ({ hasIdleApiServer }: Layout): boolean => hasIdleApiServer !== true;

export const anyShape = [1, 3, 3, 5];
export const severalVoters = [3, 3, 5];
