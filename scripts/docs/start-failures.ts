/** The catalogue of messages as the tables of docs/reference/start-failures.md and of its Chinese version. */

import { fatalMessages, waitingMessages } from '../../source/triage/causes/etcd.js';
import {
  kernelMessages,
  kubeletMessages,
  podMessages,
  systemdMessages,
} from '../../source/triage/causes/host.js';
import type { Catalogue, KnownMessage } from '../../source/triage/causes/known-cause.js';
import { unloggedCauses } from '../../source/triage/causes/unlogged.js';
import { anchor, code, sentence, table } from './markdown.js';
import { chineseCauses } from './start-failures.zh-CN.js';

const catalogues = {
  fatal: fatalMessages,
  waiting: waitingMessages,
  kubelet: kubeletMessages,
  pod: podMessages,
  system: { ...systemdMessages, ...kernelMessages },
} satisfies Record<string, Catalogue>;

type KeysOfEach<T> = T extends unknown ? keyof T : never;
type MessageId = KeysOfEach<(typeof catalogues)[keyof typeof catalogues]>;

interface Language {
  readonly head: readonly string[];
  describe(id: MessageId, known: KnownMessage): readonly string[];
}

const english: Language = {
  head: ['code', 'message', 'cause', 'the cause is in'],
  describe: (_, { title, concerns }) => [sentence(title).replace(/--[a-z-]+/gu, code), concerns],
};

const chinesePlaces = { configuration: '配置', host: '主机', data: '数据', membership: '成员关系' };

const chinese: Language = {
  head: ['代码', '日志消息', '原因'],
  describe: (id, { concerns }) => [`${chineseCauses[id]}原因在于${chinesePlaces[concerns]}。`],
};

function listTables({ head, describe }: Language): Readonly<Record<string, () => string>> {
  const row = ([id, known]: [string, KnownMessage]) => [
    anchor(id) + code(id),
    known.texts.map(code).join('<br>'),
    ...describe(id as MessageId, known),
  ];
  return Object.fromEntries(
    Object.entries(catalogues).map(([name, catalogue]) => [
      name,
      () => table(head, Object.entries(catalogue).map(row)),
    ]),
  );
}

export const messageTables = {
  ...listTables(english),
  unlogged: () =>
    table(
      ['code', 'cause'],
      Object.entries(unloggedCauses).map(([id, { when }]) => [anchor(id) + code(id), when]),
    ),
};
export const chineseMessageTables = listTables(chinese);
