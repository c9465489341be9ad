/**
 * The data that the explorer's page gets from the command. Values are texts already, so the page knows nothing of plain data.
 */

import type { Diagram } from "../diagram/diagram.ts";

/** A state that the page asks for. */
export interface PlaceRequest {
  /** The steps of the path, by their names. */
  readonly steps: readonly string[];
  /** The number of the state to show, from 1 on; null for the last one. */
  readonly at: number | null;
}

/** An action in the parts that the page lays out. Parts may be empty. */
export interface ActionView {
  readonly name: string;
  readonly place: string;
  readonly content: string;
  /** Why the message is lost, if the action is a delivery to a node that has crashed. */
  readonly drop?: string;
}

/** The properties that a state or the step to it breaks, and the `sometimes` properties that hold in the state. */
export interface Marks {
  readonly breaks: readonly string[];
  readonly meets: readonly string[];
}

/** One state of the path, with the step that leads to it. */
export interface PathStep extends Marks {
  /** The step's name in an address. Empty for the only initial state. */
  readonly id: string;
  /** Null for an initial state. */
  readonly action: ActionView | null;
}

/** A line of a name and a text: a changed field with its change. */
export type ChangeLine = readonly [name: string, text: string];

/** A step that can be taken. */
export interface NextStep extends PathStep {
  /** The first changes, and the number of all; null if there is nothing to show besides the action, or too many steps. */
  readonly changes: readonly ChangeLine[];
  readonly changesCount: number | null;
}

/** A value in a state. `was` is there if the last step has changed it; it is empty if there was no value. */
export interface Cell {
  readonly text: string;
  readonly was?: string;
}

export interface Row {
  readonly name: string;
  /** One for each column; null where there is no such value. */
  readonly cells: readonly (Cell | null)[];
}

export interface Item {
  readonly text: string;
  readonly change: "added" | "removed" | "none";
}

/** A part of a state. */
export type Section =
  | {
      readonly type: "table";
      readonly name: string;
      /** `note` is the status of a node that is not up. */
      readonly columns: readonly { readonly name: string; readonly note: string }[];
      readonly rows: readonly Row[];
    }
  | { readonly type: "list"; readonly name: string; readonly items: readonly Item[] }
  | { readonly type: "value"; readonly name: string; readonly cell: Cell };

/** The verdict of a property in one state. */
export interface Standing {
  /** As in the spec: `always`, `sometimes` and so on. */
  readonly kind: string;
  /** Set for a property of `nodeSteps`, since one of `step` may have the same name. */
  readonly isOfNode?: true;
  readonly name: string;
  readonly mark: "good" | "bad" | "none";
  readonly text: string;
  /** More lines, such as the closest step of an abstract model. */
  readonly details: string;
}

export interface StateView {
  /** A hash of the content: an address has it, so that a change of the code shows. */
  readonly hash: string;
  readonly changes: readonly ChangeLine[];
  readonly sections: readonly Section[];
  readonly standings: readonly Standing[];
}

/** A state with the path to it and all that can happen next. */
export interface Place {
  readonly steps: readonly PathStep[];
  /** The drawing of these steps. */
  readonly diagram: Diagram;
  /** The number of the shown state, from 1 on; 0 if one of several initial states has to be chosen. */
  readonly at: number;
  /** Null only if an initial state has to be chosen. */
  readonly state: StateView | null;
  readonly next: readonly NextStep[];
  /** The number of possible steps that are left out of `next`. */
  readonly more: number;
  /** Why the path ends before its last step, or why nothing, or not everything, that can happen is known; otherwise empty. */
  readonly missing: string;
  readonly obstacle: string;
}

/** The search's result for one property. */
export interface Finding {
  /** As in the spec: `always`, `sometimes` and so on. */
  readonly kind: string;
  /** Set for a property of `nodeSteps`, since one of `step` may have the same name. */
  readonly isOfNode?: true;
  readonly name: string;
  readonly verdict: "holds" | "violated" | "reached" | "unreached" | "unknown";
  readonly text: string;
  /** The path to the witness or the counterexample, if there is one. */
  readonly steps: readonly string[] | null;
  /** If the counterexample goes on without an end: the index of its last state, and of the state that this one repeats. */
  readonly loop?: { readonly from: number; readonly to: number };
}

/** The search for witnesses and counterexamples. */
export interface SearchView {
  readonly isRunning: boolean;
  readonly distinct: number;
  readonly depth: number;
  readonly findings: readonly Finding[];
  /** Why it ended before all states were seen; otherwise empty. */
  readonly limit: string;
  /** Whether a constraint kept states from being explored. */
  readonly isConstrained: boolean;
  /** What has cut the search, if not the constraint. */
  readonly constraintName?: string;
  /** Why the findings may mean less than they seem to, as in a report. */
  readonly warnings?: readonly string[];
  /** The error that ended it, with the path to it. Its steps are null if they can't be walked in this model. */
  readonly failure: { readonly text: string; readonly steps: readonly string[] | null } | null;
}

/** All that the page shows besides a state. It gets a new one after each change. */
export interface Status {
  readonly title: string;
  readonly about: string;
  /** The command line that explores the same, for another person. */
  readonly command: string;
  /** Grows each time that changed code was loaded. */
  readonly version: number;
  /** The source file that has changed last; empty if none has. */
  readonly changed: string;
  /** Why the changed code can't be loaded; otherwise empty. The page then shows states of the code before the change. */
  readonly fault: string;
  readonly search: SearchView;
}
