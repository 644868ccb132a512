import { AlarmMember, AlarmType } from '../../../proto/generated/etcdserverpb.js';
import type { Backend } from '../backend/types.js';

const noValue = new Uint8Array(0);

/**
 * The raised alarms, at most one for each member and type. The `alarm` bucket stores each alarm as a key with
 * an empty value.
 */
export class AlarmStore {
  readonly #backend: Backend;
  readonly #alarms = new Map<string, AlarmMember>();

  constructor(backend: Backend) {
    this.#backend = backend;
    for (const { key } of backend.range('alarm', {})) {
      const alarm = AlarmMember.decode(key);
      this.#alarms.set(alarmKey(alarm), alarm);
    }
  }

  /** @returns the alarm, even if it was already raised */
  activate(alarm: AlarmMember): AlarmMember {
    const raised = this.#alarms.get(alarmKey(alarm));
    if (raised !== undefined) {
      return raised;
    }
    this.#alarms.set(alarmKey(alarm), alarm);
    this.#backend.put('alarm', AlarmMember.encode(alarm), noValue);
    return alarm;
  }

  /** @returns undefined if the alarm was not raised */
  deactivate(alarm: AlarmMember): AlarmMember | undefined {
    const raised = this.#alarms.get(alarmKey(alarm));
    if (raised !== undefined) {
      this.#alarms.delete(alarmKey(alarm));
      this.#backend.delete('alarm', AlarmMember.encode(raised));
    }
    return raised;
  }

  /** Lists the alarms of one type. `NONE` lists all. */
  list(type: AlarmType): AlarmMember[] {
    return [...this.#alarms.values()].filter((alarm) => type === AlarmType.NONE || alarm.alarm === type);
  }

  /** Called for every write, so it builds no list. */
  isActive(type: AlarmType): boolean {
    for (const { alarm } of this.#alarms.values()) {
      if (alarm === type) {
        return true;
      }
    }
    return false;
  }
}

function alarmKey(alarm: AlarmMember): string {
  return `${alarm.alarm}/${alarm.memberID}`;
}
