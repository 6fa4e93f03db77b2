// The shapes of the player's data and of its page. Only tsc reads this file. Times are in nanoseconds.
/// <reference path="../../report/assets/browser.d.ts" />
/// <reference path="../../report/assets/page.js" />

/** The JSON that `render_player` packs into the page. */
interface Recording {
  /** The headline of an invalid run, or "". */
  violation: string;
  verdict: string;
  notes: string[];
  folded: [title: string, text: string][];
  nodes: string[];
  violationTime: number | null;
  /** The time of the last event before the window. It is null if the window begins with the run. */
  droppedUntil: number | null;
  endsEarly: boolean;
  /** Whether `earlier` lacks some messages. */
  overflowed: boolean;
  /** Whether all events of one instant are one step. */
  stepsByInstants?: boolean;
  branching: Branching | null;
  /** The events whose slots are open when the window begins. */
  earlier: RunEvent[];
  events: RunEvent[];
}

/** What tools/ticks/debugger.cc adds. */
interface Branching {
  /** By the number in a message's slot. */
  messages: [type: string, number: number][];
  /** The key and the value are JSON, or "". */
  examples: [f: string, key: string, value: string][];
  /** By slot: the operation's number in a schedule. */
  operations: Record<string, number>;
}

/** The class `Run` copies the members of its recording. */
interface Run extends Recording {}

type Life = "up" | "down" | "paused";
type Pair = [name: string, value: string];
/** `end` is 0 if the timer does not run. */
type Timer = [name: string, end: number, length: number, note: string];
type Entry = [index: number, term: number, text: string, committed: boolean];

/** The parts of a core's state. Each has one item for each twin of the node. */
interface CoreValues {
  role: string[];
  facts: Pair[][];
  values: Pair[][];
  disk: Pair[][];
  unsynced: Pair[][];
  /** The writes that the latest crash took. */
  forgotten: Pair[][];
  timers: Timer[][];
  entries: Entry[][];
}

type PairsName = "facts" | "values" | "disk" | "unsynced" | "forgotten";

/** The `value` of each kind of event that sets a state. */
interface StateValues extends CoreValues {
  life: Life;
  /** How far the wall clock is ahead. */
  clock: number;
  cuts: [from: string, to: string][];
  legend: string;
  /** The entry of the log that the violation is about. */
  focus: number;
  /** By key, what this replica had at `time` and another with the same updates lacked. `parts` are the first few. */
  difference: { time: number; parts: Pair[]; count: number };
}

type MessageKind = "sent" | "arrived" | "lost";
type OperationKind = "invoked" | "completed";
type Kind = keyof StateValues | MessageKind | OperationKind | "fault" | "healed" | "log" | "note" | "violation";

/** An event has only the members of its kind. A `?` marks those that it may lack even then. */
interface RunEvent {
  time: number;
  what: Kind;
  /** The name of a slot. */
  opens: string;
  closes: string;
  /** It is "" if the event concerns no single node. */
  node: string;
  /** The text of a message, a fault, a log line or a note, or why a message was lost. */
  text: string;
  /** Its type depends on the kind. See `EventOf`. */
  value?: unknown;
  /** Whether the end of this message or operation is a key moment. */
  marked?: boolean;

  // Of "sent".
  from: string;
  to: string;
  label: string;
  json?: boolean;
  heartbeat?: boolean;
  /** The label of an earlier message that the same signer cannot have sent honestly as well. */
  contradicts?: string;

  // Of "invoked".
  client: string;
  f: string;
  key?: string;
  offending?: boolean;

  // Of "completed".
  outcome: "ok" | "fail" | "info";
  error: string;
  /** Such as the token of a lock, or the timestamp of a value. */
  remark?: string;

  // Of "log": the line's position in the log of its node.
  number: number;

  // `Run` adds the rest.
  step: number;
  until: number;
  /** The event that opened the slot which this one closes. */
  of: RunEvent;
  /** The event that closes the slot which this one opens. */
  end?: RunEvent;
  /** The previous event in the same slot. */
  before?: RunEvent;
  /** The term, if a Maelstrom node first acts as its leader with this message. */
  claim?: string;
}

interface EventOf<K extends Kind> extends RunEvent {
  what: K;
  value: K extends keyof StateValues ? StateValues[K] : string | undefined;
  before?: EventOf<K>;
}

/** An event that replaces an earlier value. */
interface Change<K extends Kind> extends EventOf<K> {
  before: EventOf<K>;
}

/** A change of a list whose items begin with a name and a value. */
interface ListChange extends RunEvent {
  value: (Pair | Timer)[][];
  before: ListChange;
}

interface Step {
  time: number;
  events: RunEvent[];
  /** The node or client that acts. */
  actor?: string;

  // `Run.classify` adds these.
  number: number;
  fault: boolean;
  leader: boolean;
  violation: boolean;
  moment: boolean;
  heartbeat: boolean;

  /** `Player` adds it to a key moment: its line in the list. */
  item: HTMLElement;
}

/** What holds after a step. */
interface State {
  step: Step;
  /** `otherwise` may be left out if the node is known to have this state. */
  value<K extends keyof StateValues>(what: K, node: string, otherwise?: StateValues[K]): StateValues[K];
  all<K extends Kind>(what: K): EventOf<K>[];
  isCut(from: string, to: string): boolean;
  life(node: string): Life;
  roles(node: string): string[];
}

type Sentence<E> = (event: E, state?: State) => string | undefined;
type Sentences = { [K in Kind]?: Sentence<EventOf<K>> };

type Place = { x: number; y: number; client?: boolean };
/** The angle is in degrees. */
type Point = { x: number; y: number; angle: number };
type Arrow = [from: string, to: string, text: string, share: number];
type Label = { x: number; y: number; text: string; look: string; anchor: "start" | "middle" | "end" };
type Lane = { what: Kind; node: HTMLElement; end: number };
type Child = Node | string;

type Jump = "moment" | "fault" | "leader";
type List = "operations" | "flights";
type ButtonId = "back" | "play" | "forward" | "to-violation" | `${"previous" | "next"}-${Jump}`;
type TextId = "caption" | "evidence" | "extent" | "time" | "story" | "legend" | "log-legend" | `${List}-count`;
type BoxId = "lanes" | "now" | "stage" | "nodes" | "moments" | List;

/** The elements of player.html, by id. */
interface Elements extends Record<ButtonId, HTMLButtonElement>, Record<TextId | BoxId, HTMLElement> {
  data: HTMLScriptElement & { textContent: string };
  follow: HTMLSelectElement;
  hide: HTMLInputElement;
  link: HTMLAnchorElement;
  message: HTMLDialogElement;
  ring: SVGSVGElement;
  scrub: HTMLInputElement;
  speed: HTMLSelectElement;
}

interface Document {
  getElementById<Id extends keyof Elements>(id: Id): Elements[Id];
  querySelector(selector: "header"): HTMLElement;
  querySelector(selector: string): Element | null;
}

/** `Player.show` sets these. */
interface Player {
  step: Step;
  time: number;
}
