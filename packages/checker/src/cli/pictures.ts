/** Saves counterexamples as pictures. */

import { existsSync, openSync, readSync, closeSync, statSync } from "node:fs";
import { errorText } from "@quorate/core/words";
import type { Cluster } from "../cluster/cluster.ts";
import { claimOf } from "../diagram/claim.ts";
import type { Diagram } from "../diagram/diagram.ts";
import { diagramOf } from "../diagram/from-trace.ts";
import { mermaidText } from "../diagram/mermaid.ts";
import { GENERATOR, pageOf } from "../diagram/page.ts";
import { pictureOf } from "../diagram/picture.ts";
import type { Model } from "../model/model.ts";
import { keyOf } from "../properties.ts";
import type { Console } from "../report/console.ts";
import type { PropertyResult } from "../run.ts";
import { write } from "./write.ts";

/** The files that the user named. */
export interface PictureOptions {
  readonly html?: string;
  readonly svg?: string;
  readonly mermaid?: string;
}

/** The saved pictures of each violated property, by its key. */
export type Pictures = ReadonlyMap<string, PictureOptions>;

/** A picture of more steps would be of no use, and a browser could hardly show it. */
const STEPS_MAX = 1_000;

/** The width that an SVG file has if its texts need no more: that of a page on GitHub. */
const SVG_WIDTH = 830;

/**
 * Saves a page beside each saved trace, and the files that the user named for the first violated property. A picture that can't
 * be saved gives only a warning: the violation counts.
 *
 * @param traces the files of saved traces, by the keys of properties
 */
export async function savePictures(
  console: Console,
  { properties }: { readonly properties: readonly PropertyResult[] },
  traces: ReadonlyMap<string, string>,
  {
    title,
    subject,
    options,
  }: { readonly title: string; readonly subject: () => Cluster | Model; readonly options: PictureOptions },
): Promise<Pictures> {
  const saved = new Map<string, PictureOptions>();
  for (const result of properties) {
    const { verdict, trace } = result;
    if (verdict !== "violated" || trace === null) continue;
    const key = keyOf(result);
    const named = saved.size === 0 ? options : {};
    const page = named.html ?? pageBeside(console, traces.get(key));
    const files = { ...named, ...(page === null ? {} : { html: page }) };
    const draw = async (): Promise<Diagram> => diagramOf(trace, await claimOf(subject(), result));
    saved.set(key, await savePicture(console, { steps: trace.length, title, draw }, files));
  }
  return saved;
}

/** Saves one drawing in each of the files. @returns those that could be written */
export async function savePicture(
  console: Console,
  { steps, title, draw }: { readonly steps: number; readonly title: string; readonly draw: () => Promise<Diagram> },
  { html, svg, mermaid }: PictureOptions,
): Promise<PictureOptions> {
  if (html === undefined && svg === undefined && mermaid === undefined) return {};
  const warn = (reason: string): void => console.note(`quorate-check: warning: there is no picture: ${reason}`);
  if (steps > STEPS_MAX) {
    warn(`the trace has ${steps} states, and a picture at most ${STEPS_MAX}.`);
    return {};
  }
  const save = (file: string, text: string): boolean => {
    const fault = write(file, [text]);
    if (fault !== null) warn(`${fault}.`);
    return fault === null;
  };
  try {
    const diagram = await draw();
    return {
      ...(html !== undefined && save(html, await pageOf(diagram, title)) ? { html } : {}),
      ...(svg !== undefined && save(svg, pictureOf(diagram, SVG_WIDTH)) ? { svg } : {}),
      ...(mermaid !== undefined && save(mermaid, mermaidText(diagram)) ? { mermaid } : {}),
    };
  } catch (error) {
    warn(errorText(error));
    return {};
  }
}

/** Lines for the report that name the files. */
export function pictureLines({ html, svg, mermaid }: PictureOptions): readonly string[] {
  return [
    ...(html === undefined ? [] : [`To see it as a picture, open ${html} in a browser.`]),
    ...(svg === undefined ? [] : [`The picture as SVG: ${svg}`]),
    ...(mermaid === undefined ? [] : [`The picture for Mermaid: ${mermaid}`]),
  ];
}

/** The page that belongs to a saved trace; null if there can't be one. */
function pageBeside(console: Console, trace: string | undefined): string | null {
  // The user may have named a device such as /dev/stdout.
  if (trace === undefined || !statSync(trace).isFile()) return null;
  const page = `${trace.replace(/(\.itf)?\.json$/, "")}.html`;
  if (!existsSync(page) || isOurs(page)) return page;
  console.note(
    `quorate-check: warning: ${page} is another file, and is kept. Name a file for the picture with --html.`,
  );
  return null;
}

/** Whether a page was saved by this command, so that it may be replaced. */
function isOurs(page: string): boolean {
  const start = Buffer.alloc(200);
  try {
    const opened = openSync(page, "r");
    try {
      readSync(opened, start);
    } finally {
      closeSync(opened);
    }
  } catch {
    // It is a folder, or another user's file.
    return false;
  }
  return start.includes(GENERATOR);
}
