import type { LogSource } from '../../../host/logs/log-source.js';
import type { Text } from '../../../messages/message.js';
import type { TypedCommand } from '../../../messages/typed-command.js';
import { hostCommand } from '../../../messages/typed-command.js';
import type { HostEtcd } from '../installation.js';
import type { Condition, RemedyStep } from '../steps/remedy-step.js';

export type SupervisedMember = Pick<
  HostEtcd,
  'settings' | 'outputFile' | 'parkedManifest' | 'needsReload' | 'container'
>;

/** The program that starts and stops etcd on a host. A list of steps is empty if they are not known. */
export interface Supervisor {
  /** Parts of a sentence. Prose stands in where no single command is known. */
  readonly commands: Readonly<Record<'status' | 'log' | 'restart', TypedCommand | Text>>;
  readonly log: LogSource;
  /** The unit that etcd runs in, perhaps as a part of another program. */
  readonly unit?: string;
  /** The same unit, if it starts etcd directly. */
  readonly etcdUnit?: string;
  /** The manifest of etcd, if the operator may edit and move it. */
  readonly manifest?: string;
  readonly kubelet?: Kubelet;
  /** True if `repair` may run the steps. Otherwise they are only printed. */
  readonly isRepairable?: boolean;
  /** True if the API server runs in the same service, so that neither stops alone. */
  readonly stopsApiServer?: boolean;
  /** Says how to keep the member from starting again, unless `unit` or `manifest` shows that. */
  readonly retirement?: Text;
  stop(): readonly RemedyStep[];
  /** Undoes `stop`. */
  start(until?: Condition): readonly RemedyStep[];
  /** Starts an etcd that has ended by itself, whatever its back-off or start limit. */
  wake(until?: Condition): readonly RemedyStep[];
  restart(): readonly RemedyStep[];
  /** Like `start`, and restarts the kubelet and these static pods before etcd serves. */
  startWithPods(programs: readonly string[], until: Condition): readonly RemedyStep[];
}

/** The kubelet that runs the pod of etcd. */
export interface Kubelet {
  readonly unit: string;
  /** Missing if the kubelet's settings name the runtime. */
  readonly runtimeUnit?: string;
  /** Set if the unit runs the kubelet as a child, with a log of its own. */
  readonly childLog?: string;
}

const none = (): readonly RemedyStep[] => [];
export const noSteps = { stop: none, start: none, wake: none, restart: none, startWithPods: none };

export const stopping = { text: 'Stop etcd', etcd: 'stops', until: { kind: 'etcd-stopped' } } as const;
export const starting = { etcd: 'starts', doneIf: { kind: 'member-responds' } } as const;

export const findLogOutput = ({ settings, outputFile }: SupervisedMember): string | undefined =>
  settings?.get('log-outputs')?.match(/(?<=^|,)\/(?!dev\/)[^,]+/u)?.[0] ?? outputFile;

export const showLogFile = (path: string | undefined): TypedCommand | undefined =>
  path === undefined ? undefined : hostCommand('tail', '-n', '100', path);
