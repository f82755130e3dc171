/** The API's schemas, which `npm run types` generates from openapi.json. */
type Api = import("../../../target/openapi").components["schemas"];

type Content = import("preact").ComponentChildren;

/** The parameters in the URL of a view. */
type View = Record<string, string | undefined>;

type Query = Record<string, string | string[] | number | boolean | null | undefined>;

declare const ace: typeof import("ace-builds");

interface Loaded<T> {
  data?: T;
  error?: unknown;
  reload(): void;
}

interface Value {
  bytes: Uint8Array<ArrayBuffer>;
  etag: string;
}

/** A line of the tree. */
interface Row {
  path: string;
  isFolder: boolean;
  remark: string;
}

/** Znodes or keys, as the pages need them. */
interface Store {
  id: string;
  noun: string;
  root: string;
  /** 0 if the store has an event stream. */
  pollMs: number;
  name(path: string): string;
  child(parent: string, name: string): string;
  ancestors(path: string): string[];
  mayHaveChildren(path: string): boolean;
  /** Returns the API's path and parameters for a resource. */
  locate(
    resource: "value" | "all" | "export" | "import" | "search" | "history" | "undo" | "locks",
    path: string,
  ): [string, Query];
  list(
    path: string,
    filter: string,
    after: string | undefined,
    signal: AbortSignal,
  ): Promise<{ rows: Row[]; next: string | null; total: number; position: string }>;
  read(
    path: string,
    signal: AbortSignal,
  ): Promise<{ value?: Value; facts: Record<string, Content> }>;
}

/** The selected znode or key. `refresh` reloads the page's data after a change. */
interface Selected {
  store: Store;
  path: string;
  refresh(): void;
}

type Level = "ok" | "warning" | "critical";

/** The output of `conclave status --json`. */
interface Status {
  quorum: boolean;
  leader: string | null;
  voters: number;
  voters_up: number;
  next_step?: string;
  verdict: {
    level: Level;
    may_fail: number | null;
    findings: { level: Level; kind: string; server: string | null; text: string }[];
  };
  servers: {
    server: string;
    id?: number;
    error?: string;
    role?: string;
    zxid?: string;
    last_zxid?: string;
    lag?: number | null;
    clients?: number;
    outstanding?: number;
    version?: string;
  }[];
}
