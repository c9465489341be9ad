import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { z } from "zod";
import type { Problem } from "./problem.ts";
import { sourceFiles } from "./workspaces.ts";

const FILE = "specs/mutants.md";

const INTRODUCTION = `# The bug zoo

Each mutant puts one bug into the shipping source or a model, in memory, and the property beside it must catch it. \`npx quorate-check mutants\`
runs them all; \`npx quorate-check mutants raft/election --only 4 --show\` prints the counterexample of one. An id is only a name. A suffix, as
in \`2-term\`, marks another edit for the same bug. \`npm run fix\` writes this page from the specs' \`mutants.ts\`.

Papers, as the tables cite them:

- Lamport 2001: Leslie Lamport, "Paxos Made Simple", ACM SIGACT News 32, 4.
- Ongaro 2014: Diego Ongaro, "Consensus: Bridging Theory and Practice", Stanford University.
- Ongaro and Ousterhout 2014: "In Search of an Understandable Consensus Algorithm (Extended Version)".
- Hadzilacos and Toueg 1994: "A Modular Approach to Fault-Tolerant Broadcasts and Related Problems", Cornell University.
- Liskov and Cowling 2012: "Viewstamped Replication Revisited", MIT.
- Junqueira, Reed and Serafini 2011: "Zab: High-performance broadcast for primary-backup systems", DSN.
`;

const MutantList = z.object({
  default: z.array(
    z.object({
      id: z.string(),
      about: z.string(),
      source: z.string(),
      property: z.string(),
      kind: z.string().optional(),
    }),
  ),
});

/** Reports a page of mutants that differs from the specs' lists. */
export async function mutantsPage(root: string): Promise<readonly Problem[]> {
  const path = join(root, FILE);
  const page = existsSync(path) ? readFileSync(path, "utf8") : "";
  if (unaligned(page) === unaligned(await pageOf(root))) return [];
  return [{ file: FILE, message: "it differs from the mutants of the specs: npm run fix" }];
}

/** Writes the page again if it is outdated. */
export async function fixMutantsPage(root: string): Promise<void> {
  if ((await mutantsPage(root)).length > 0) writeFileSync(join(root, FILE), await pageOf(root));
}

async function pageOf(root: string): Promise<string> {
  const files = sourceFiles(root, "specs").filter((file) => file.endsWith("/mutants.ts"));
  const sections = await Promise.all(files.toSorted().map((file) => sectionOf(root, file)));
  return [INTRODUCTION, ...sections.filter((section) => section !== null)].join("\n");
}

/** The documented bugs of one spec; null if all of its mutants only remove guards. */
async function sectionOf(root: string, file: string): Promise<string | null> {
  const list = MutantList.parse(await import(pathToFileURL(join(root, file)).href)).default;
  const rows = list
    .filter(({ kind }) => kind !== "guard")
    .map(({ id, about, source, property }) => [`\`${id}\``, about, source, `\`${property}\``]);
  if (rows.length === 0) return null;
  const name = dirname(file).slice("specs/".length);
  const table = [["mutant", "bug", "source", "caught by"], ["---", "---", "---", "---"], ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");
  return `## ${name}\n\n${table}\n`;
}

/** A text without the spaces and dashes that align its tables. */
function unaligned(text: string): string {
  return text.replaceAll(/ +/g, " ").replaceAll(/-{3,}/g, "---");
}
