import type { ByteString } from '../../base/bytes/byte-string.js';
import type { Moment } from '../../keyspace/history/moment.js';
import type { KindCatalog } from '../../kubernetes/objects/catalog.js';
import type { DescribedPart } from '../../kubernetes/objects/describe-object.js';
import type { ObjectKind } from '../../kubernetes/objects/kind.js';
import type { ObjectTable } from '../../kubernetes/objects/tables/table.js';
import type { Subject } from '../keymap/subject.js';
import type { TableEvent } from '../keymap/table-bindings.js';
import type { Intent } from '../state/intent.js';
import type { SessionEvent } from '../state/session.js';
import type { Arrangement } from './arrange.js';
import type { TableWidths } from './columns.js';
import type { LogsEvent, LogsPage } from './logs.js';
import type { ObjectsQuery, QueryTarget, Relation, RowFilter } from './query.js';
import type { ObjectRow } from './row.js';
import type { RowChanges } from './rows.js';

/** How far the objects of a table are read. */
export type TableRead =
  | { readonly kind: 'reading'; readonly left?: number }
  | { readonly kind: 'done' }
  /** A large kind is read in parts. `left` objects follow after the objects that were read. */
  | { readonly kind: 'paused'; readonly left: number }
  | { readonly kind: 'failed'; readonly reason: string };

/** The connection between the rows and etcd. */
export type Following = 'starting' | 'live' | 'outdated' | 'cut' | 'refused';

export interface ReadCost {
  readonly objects: number;
  readonly bytes: number;
  readonly ms: number;
}

export interface OpenTable {
  /** Changes and objects that carry another number are dropped. */
  readonly run: number;
  readonly query: ObjectsQuery;
  readonly table: ObjectTable;
  /** All rows that were read, in the order of their keys. */
  readonly rows: readonly ObjectRow[];
  /** The rows that the filter lets through, in the order that was chosen. */
  readonly shown: readonly ObjectRow[];
  readonly arrangement: Arrangement;
  /** True while the filter's field is open. */
  readonly isTyping: boolean;
  readonly widths: TableWidths;
  /** Number of columns after the name that are scrolled out to the left. */
  readonly columnsSkipped: number;
  /** The key of the selected row, and its place among the shown rows. */
  readonly cursor: ByteString | undefined;
  readonly cursorIndex: number;
  /** The selected row, if `shown` no longer has it. */
  readonly gone?: ObjectRow | undefined;
  /** True if the operator chose the row. Otherwise a cursor on the latest event follows new events. */
  readonly isRowChosen?: boolean;
  readonly top: number;
  readonly reading: TableRead;
  readonly following: Following;
  readonly cost: ReadCost;
  /** When the rows were last judged, because some become unhealthy by waiting. In wall milliseconds. */
  readonly judgedMs: number;
}

/** A table that the user left, to go back to. */
export interface Visit extends Pick<OpenTable, 'query' | 'cursor' | 'arrangement' | 'columnsSkipped'> {
  /** True if the next table was opened from a row of this table. */
  readonly isOpener?: boolean;
}

export interface DescribedObject {
  readonly root: ByteString;
  /** Undefined for a custom resource whose definition must be read first. */
  readonly kind: ObjectKind | undefined;
  readonly key: ByteString;
}

export interface Description {
  /** `pod shop/web-1` */
  readonly text: string;
  readonly parts: readonly DescribedPart[];
}

export interface ObjectsState {
  readonly open: OpenTable | undefined;
  /** The tables that led to this table, the latest last. */
  readonly trail: readonly Visit[];
  /** The table that is being opened, and how it is to look. Undefined if none is. */
  readonly opening:
    | {
        readonly visit: Omit<Visit, 'query'>;
        readonly trail: readonly Visit[];
        /** True if etcd is read first, and the table then takes the focus. A known query opens at once. */
        readonly isPending: boolean;
        /** True if the user chose the kind by its name or its tab, so that `q` has no pane to return to. */
        readonly isChosen: boolean;
        /** True if the user chooses the namespace of the table for later kinds, too. */
        readonly choosesNamespace: boolean;
      }
    | undefined;
  /** The namespaces that the user chose; empty for all. They stay for each kind that is typed without any. */
  readonly namespaces: readonly string[];
  /** The page that opens when its first read ends. */
  readonly pendingPage: 'description' | 'logs' | undefined;
  /** The object of the description or the logs. The selection of a live list may have moved on. */
  readonly pageSubject: Subject | undefined;
  readonly description: Description | undefined;
  readonly logs: LogsPage | undefined;
  /** Number of the table that was asked for last. */
  readonly run: number;
  /** The kinds of the cluster, including custom resources; undefined until they are needed. */
  readonly catalog: KindCatalog | undefined;
  /** True if a file is shown, in which nothing changes. */
  readonly isFile: boolean;
  /** The past that is shown; undefined for the present. */
  readonly moment: Moment | undefined;
  /** True if the write-ahead log lacks keys of that moment. */
  readonly hasGaps: boolean;
  readonly rows: number;
  readonly columns: number;
  /** The key that the Value pane was asked to show last. */
  readonly shownKey: ByteString | undefined;
}

export type ObjectsEvent =
  | SessionEvent
  | LogsEvent
  | Extract<
      Intent,
      {
        type:
          | 'kind-entered'
          | 'table-wanted'
          | 'show-objects'
          | 'moment-incomplete'
          | 'pod-logs-wanted'
          | 'host-log-wanted';
      }
    >
  /** Open the table of a kind. */
  | {
      readonly type: 'objects-wanted';
      readonly root: ByteString;
      readonly target: QueryTarget;
      readonly rows?: RowFilter;
    }
  | {
      readonly type: 'objects-opened';
      readonly run: number;
      readonly query: ObjectsQuery;
      readonly table: ObjectTable;
      /** The key of the row to select. */
      readonly selected: ByteString | undefined;
      /** True if the user went back to it, or if it is read at another moment. */
      readonly isReturn: boolean;
    }
  /** There is no such table; `reason` is a sentence. */
  | { readonly type: 'objects-refused'; readonly run: number; readonly reason: string }
  /** More objects were read, or all of them again if `isAfresh`. */
  | {
      readonly type: 'objects-read';
      readonly run: number;
      readonly rows: readonly ObjectRow[];
      readonly isAfresh: boolean;
      readonly reading: TableRead;
      readonly cost: ReadCost;
      readonly nowMs: number;
    }
  | {
      readonly type: 'objects-failed';
      readonly run: number;
      readonly reason: string;
      readonly isGone: boolean;
    }
  | {
      readonly type: 'objects-changed';
      readonly run: number;
      readonly changes: RowChanges;
      readonly nowMs: number;
    }
  /** Objects were created or deleted beyond the part that is read. */
  | { readonly type: 'objects-counted'; readonly run: number; readonly left: number }
  /** Other objects have decided the health of these rows. */
  | { readonly type: 'objects-judged'; readonly run: number; readonly rows: readonly ObjectRow[] }
  | { readonly type: 'objects-followed'; readonly run: number; readonly following: Following }
  | { readonly type: 'kinds-wanted'; readonly root: ByteString }
  | { readonly type: 'kinds-read'; readonly catalog: KindCatalog }
  | { readonly type: 'objects-resized'; readonly rows: number; readonly columns: number }
  | { readonly type: 'row-moved'; readonly by: number }
  | { readonly type: 'objects-focused' }
  | { readonly type: 'object-entered' }
  /** Offers to bring back the object, which the past still has, or what was deleted from the table. */
  | { readonly type: 'restore-wanted' }
  | ({ readonly type: 'description-wanted' } & DescribedObject)
  | { readonly type: 'object-described'; readonly description: Description }
  | { readonly type: 'page-failed'; readonly reason: string }
  /** The user closed the description or the logs, or no longer waits for them. */
  | { readonly type: 'page-left' }
  | { readonly type: 'opening-cancelled' }
  | { readonly type: 'related-wanted'; readonly relation: Relation }
  | { readonly type: 'table-left' }
  | { readonly type: 'object-filter-typed'; readonly text: string; readonly isTyping: boolean }
  | TableEvent
  | { readonly type: 'columns-shifted' }
  | { readonly type: 'objects-reloaded' }
  | { readonly type: 'more-wanted' }
  /** Search the objects that were not read for the rows of the filter. */
  | { readonly type: 'rest-wanted' };

export type ObjectsEffect =
  /** Finds out what to show, reads its objects and follows their changes. Ends the table before it. */
  | {
      readonly type: 'open-objects';
      readonly run: number;
      readonly root: ByteString;
      readonly target: QueryTarget;
      readonly moment: Moment | undefined;
    }
  /** Reads the next part of a large kind. */
  | { readonly type: 'read-more-objects' }
  | { readonly type: 'read-objects-again' }
  | ({ readonly type: 'follow-host-log' } & Omit<Extract<Intent, { type: 'host-log-wanted' }>, 'type'>)
  /** Follows the logs of a pod or a workload, until `stop-page`. */
  | {
      readonly type: 'follow-logs';
      readonly key: ByteString;
      readonly workload?: Pick<ObjectsQuery, 'root' | 'kind'>;
      readonly moment: Moment | undefined;
    }
  /** Ends the reads of the description or the logs. They send no more events. */
  | { readonly type: 'stop-page' }
  | { readonly type: 'stop-opening' }
  | { readonly type: 'read-kinds'; readonly root: ByteString }
  /** Describes an object, and again when it changes, until `stop-page`. */
  | ({ readonly type: 'describe-object'; readonly moment: Moment | undefined } & DescribedObject);

export const initialObjects: ObjectsState = {
  open: undefined,
  trail: [],
  opening: undefined,
  namespaces: [],
  run: 0,
  catalog: undefined,
  pendingPage: undefined,
  pageSubject: undefined,
  description: undefined,
  logs: undefined,
  isFile: false,
  moment: undefined,
  hasGaps: false,
  rows: 1,
  columns: 80,
  shownKey: undefined,
};

/** The time at which ages are computed: the shown moment's time, if it is known. */
export const shownTimeMs = (moment: Moment | undefined, nowMs: number): number => moment?.time?.atMs ?? nowMs;

export const selectedRow = ({ open }: ObjectsState): ObjectRow | undefined =>
  open?.gone ?? open?.shown[open.cursorIndex];
