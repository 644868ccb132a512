import { type ByteString, fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { keyText } from '../../../base/text/safe-text.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { Budget, ratesFor } from '../../../keyspace/tree/budget.js';
import { definitionsDirectory } from '../../../kubernetes/codec/owners.js';
import { splitKindParts } from '../../../kubernetes/codec/registry-key.js';
import type { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { EtcdObjects, keysOf } from '../../../kubernetes/objects/etcd-objects.js';
import type { ObjectKind } from '../../../kubernetes/objects/kind.js';
import { type ProbeOptions, RegistryProbe } from '../../../kubernetes/objects/registry-probe.js';
import { tableOf } from '../../../kubernetes/objects/tables/table.js';
import { changeFeed } from '../../effects/change-feed.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import { getSessionPast } from '../../effects/past.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import type { RunEffect } from '../../state/step.js';
import type { ObjectsEffect, ObjectsEvent } from '../state.js';
import { followDescription } from './describe.js';
import { followHostLog } from './host-log.js';
import { findBuiltInDirectory, findBuiltInKind, findStoredKind, guessKind, readKinds } from './kinds.js';
import { followLogs } from './pod-logs.js';
import { type FoundTable, findRelated } from './related.js';
import { TableRun } from './table-run.js';

type Dispatch = (event: ObjectsEvent) => void;
type OpenEffect = Extract<ObjectsEffect, { type: 'open-objects' }>;

/** Opens tables, one at a time. */
class ObjectsRuns {
  readonly #services: Services;
  readonly #budget: Budget;
  #table: TableRun | undefined;
  #opening = new AbortController();
  #page = new AbortController();
  /** The custom kinds of each registry. */
  readonly #kinds = new Map<ByteString, Promise<KindCatalog>>();

  constructor(services: Services) {
    this.#services = services;
    this.#budget = new Budget(ratesFor(services.client), {
      nowMs: () => services.nowMs(),
      sleep: createSleep(services),
    });
  }

  run(effect: ObjectsEffect, dispatch: Dispatch): void {
    switch (effect.type) {
      case 'open-objects':
        void this.#open(effect, dispatch);
        return;
      case 'read-more-objects':
        this.#table?.readMore();
        return;
      case 'read-objects-again':
        this.#table?.readAgain();
        return;
      case 'read-kinds':
        this.#readKinds(effect.root, dispatch).catch(() => {
          // Custom kinds are missing from the suggestions then. A typed kind is read again, and its error shown.
        });
        return;
      case 'describe-object':
      case 'follow-logs':
      case 'follow-host-log':
        void this.#readPage(effect, dispatch);
        return;
      case 'stop-page':
        this.#page.abort();
        this.#page = new AbortController();
        return;
      case 'stop-opening':
        this.#opening.abort();
        return;
    }
  }

  async #readPage(
    effect: Extract<ObjectsEffect, { type: 'describe-object' | 'follow-logs' | 'follow-host-log' }>,
    dispatch: Dispatch,
  ): Promise<void> {
    const signal = AbortSignal.any([this.#page.signal, this.#services.signal]);
    const send: Dispatch = (event) => {
      if (!signal.aborted) {
        dispatch(event);
      }
    };
    try {
      if (effect.type === 'follow-host-log') {
        await followHostLog(this.#services, effect, signal, send);
        return;
      }
      if (effect.type === 'follow-logs') {
        await followLogs(this.#services, effect, signal, send);
        return;
      }
      const { root, key } = effect;
      const directory = `${splitKindParts(key.slice(root.length)).join('/')}/`;
      const kind = effect.kind ?? (await this.#findKindOf(root, directory, signal, dispatch));
      await followDescription(this.#services, { ...effect, kind }, signal, send);
    } catch (error) {
      if (!signal.aborted) {
        dispatch({ type: 'page-failed', reason: explainError(error) });
      }
    }
  }

  async #open(effect: OpenEffect, dispatch: Dispatch): Promise<void> {
    const { run, moment } = effect;
    this.#opening.abort();
    const opening = new AbortController();
    this.#opening = opening;
    const isOver = (): boolean => opening.signal.aborted || this.#services.signal.aborted;
    const refuse = (reason: string): void => dispatch({ type: 'objects-refused', run, reason });
    try {
      const table = await this.#find(effect, opening.signal, dispatch);
      const isChecked = typeof table === 'string' || effect.target.by === 'query';
      const found = isChecked
        ? table
        : ((await this.#explainForeign(table.query, effect, opening.signal)) ?? table);
      if (isOver()) {
        return;
      }
      if (typeof found === 'string') {
        refuse(found);
        return;
      }
      this.#table?.stop();
      dispatch({
        type: 'objects-opened',
        run,
        ...found,
        table: tableOf(found.query.kind),
        isReturn: effect.target.by === 'query',
      });
      this.#table = new TableRun(
        this.#services,
        { run, query: found.query, moment, budget: this.#budget },
        dispatch,
      );
      this.#table.start();
    } catch (error) {
      if (!isOver()) {
        refuse(explainError(error));
      }
    }
  }

  /** Says why the keys of a table are an application's, which it would call damaged. The table reports a failed read. */
  async #explainForeign(
    { root, kind }: FoundTable['query'],
    { moment }: OpenEffect,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const client = getSessionPast(this.#services).shownClient;
    const revision = moment?.revision;
    const { from } = keysOf(root, { kind });
    const range: ProbeOptions['range'] = (request) =>
      client.kv.range({ ...request, revision: revision ?? 0 }, { signal });
    try {
      const isKept = await new RegistryProbe({ range, isDenialEvidence: true }).isKept(
        `${from}x`,
        undefined,
        [root],
      );
      return isKept ||
        root === '' ||
        (await new EtcdObjects(client, root, revision).count({ kind }, signal)) === 0
        ? undefined
        : `No API server keeps ${keyText(toBytes(from))}. In Keys, → opens it.`;
    } catch (error) {
      if (error instanceof EtcdError) {
        return undefined;
      }
      throw error;
    }
  }

  async #find(
    { root, target, moment }: OpenEffect,
    signal: AbortSignal,
    dispatch: Dispatch,
  ): Promise<FoundTable | string> {
    const revision = moment?.revision;
    const readAll = (): Promise<KindCatalog> => this.#readKinds(root, dispatch);
    switch (target.by) {
      case 'query':
        return target;
      case 'relation':
        return findRelated(this.#services, { ...target, root, revision, signal, readKinds: readAll });
      case 'name': {
        const kind = findBuiltInKind(target.name) ?? (await readAll()).find(target.name);
        if (kind !== undefined) {
          const chosen = kind.isNamespaced ? target.namespaces : undefined;
          const argument = target.argument || (chosen ?? []).join(',');
          return this.#openNamed({ root, kind, argument, revision }, signal);
        }
        const { gap } = await readAll();
        return gap === undefined
          ? `This cluster has no kind ${target.name}.`
          : `The kind ${target.name} is unknown, but ${gap}.`;
      }
      case 'directory':
        return openAll(root, await this.#findKindOf(root, target.directory, signal, dispatch));
    }
  }

  async #findKindOf(
    root: ByteString,
    directory: ByteString,
    signal: AbortSignal,
    dispatch: Dispatch,
  ): Promise<ObjectKind> {
    return (
      findBuiltInDirectory(directory) ??
      findStoredKind(await this.#readKinds(root, dispatch), directory) ??
      this.#guess(root, directory, signal)
    );
  }

  /** The argument is a list of namespaces. For a kind without namespaces it is the name of an object, which is selected. */
  async #openNamed(
    { root, kind, argument, revision = 0 }: NamedTable,
    signal: AbortSignal,
  ): Promise<FoundTable | string> {
    const all = openAll(root, kind);
    if (argument === '') {
      return all;
    }
    if (kind.isNamespaced) {
      const namespaces = [...new Set(argument.split(','))].filter((name) => name !== '');
      return { ...all, query: { ...all.query, namespaces } };
    }
    const key = keysOf(root, { kind, name: argument }).from;
    const request = { key: toBytes(key), countOnly: true, serializable: true, revision };
    const { count } = await getSessionPast(this.#services).shownClient.kv.range(request, { signal });
    return count === 0 ? `${keyText(toBytes(key))} does not exist.` : { ...all, selected: key };
  }

  /** Objects outlive the definition of their kind. Their keys show whether they have namespaces. */
  async #guess(root: ByteString, directory: ByteString, signal: AbortSignal): Promise<ObjectKind> {
    const kind = guessKind(directory, true);
    const source = new EtcdObjects(getDecryptingClient(this.#services), root);
    for await (const { objects } of source.readPages({ kind }, { signal, limit: 1 })) {
      return guessKind(directory, objects[0]?.namespace !== '');
    }
    return kind;
  }

  #readKinds(root: ByteString, dispatch: Dispatch): Promise<KindCatalog> {
    const known = this.#kinds.get(root);
    if (known !== undefined) {
      return known;
    }
    const reading = readKinds(this.#services, root, this.#services.signal);
    this.#kinds.set(root, reading);
    reading.then(
      (catalog) => {
        dispatch({ type: 'kinds-read', catalog });
        this.#awaitNewKinds(root, dispatch);
      },
      () => this.#kinds.delete(root),
    );
    return reading;
  }

  /** Reads the kinds again once a definition may have changed. Programs install many of them at a time. */
  #awaitNewKinds(root: ByteString, dispatch: Dispatch): void {
    const stopListening = changeFeed(this.#services).listen((message) => {
      const isChanged =
        message.kind === 'hole' ||
        message.kind === 'reset' ||
        (message.kind === 'events' &&
          message.events.some(
            ({ kv }) => kv !== undefined && fromBytes(kv.key).startsWith(definitionsOf(root)),
          ));
      if (isChanged) {
        stopListening();
        this.#services.after(installationMs, () => {
          this.#kinds.delete(root);
          this.#readKinds(root, dispatch).catch(() => undefined);
        });
      }
    });
  }
}

const installationMs = 2_000;

const definitionsOf = (root: ByteString): ByteString => `${root}${definitionsDirectory}`;

interface NamedTable {
  readonly root: ByteString;
  readonly kind: ObjectKind;
  readonly argument: string;
  readonly revision: number | undefined;
}

const openAll = (root: ByteString, kind: ObjectKind): FoundTable => ({
  query: { root, kind, namespaces: [], belonging: undefined },
  selected: undefined,
});

const objectsRuns = perSession((services) => new ObjectsRuns(services));

export const runObjectsEffect: RunEffect<ObjectsEffect, ObjectsEvent, Services> = (
  effect,
  services,
  dispatch,
) => objectsRuns(services).run(effect, dispatch);
