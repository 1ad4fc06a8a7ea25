import { isDeepStrictEqual } from "node:util";
import {
  apiReport,
  componentsOf,
  nonComponentExportsOf,
  type PublicApi,
  type PublicComponent,
  type PublicItem,
  type PublicMember,
} from "./api.ts";
import { commandsPage } from "./commandsPage.ts";
import { settingsPage } from "./settingsPage.ts";

export const GENERATED_HEADER = "<!-- Written by `npm run reference`. -->\n\n";

/**
 * Returns the generated files of docs/reference/ by file name: the index, the commands page, the
 * settings page, the types page, one page per component, and the plain declarations in api.txt.
 */
export function referencePages(api: PublicApi): Record<string, string> {
  const components = componentsOf(api);
  const types = nonComponentExportsOf(api);
  const args = new Set(components.flatMap(({ argsTypes }) => argsTypes));
  const shared = types.filter(
    (type) => !args.has(type.name) && !types.some((each) => isDocumentedBy(type, each)),
  );
  const list = memberLister(components, shared);
  const formsOf = ({ argsTypes }: PublicComponent) =>
    argsTypes.map((each) => types.find(({ name }) => name === each)?.members ?? []);
  const argsOf = (component: PublicComponent) => commonTo(formsOf(component));
  const pages = {
    "README.md": index(components),
    "commands.md": commandsPage(),
    "settings.md": settingsPage(),
    "types.md": typesPage(shared, list),
    ...Object.fromEntries(
      components.map((component, index) => {
        const allArgs = argsOf(component);
        const overlaps = components.slice(0, index).map((earlier) => ({
          name: earlier.name,
          sharedArgs: allArgs.filter((arg) =>
            argsOf(earlier).some((other) => isDeepStrictEqual(arg, other)),
          ),
        }));
        const similar = overlaps.find(({ sharedArgs }) => sharedArgs.length >= MIN_SHARED_ARGS);
        const ownArgs = allArgs.filter((arg) => !similar?.sharedArgs.includes(arg));
        const sharedLine = similar
          ? `\n- As in [\`${similar.name}\`](${similar.name}.md): ${names(similar.sharedArgs)}`
          : "";
        const argsText = choiceOf(formsOf(component), list) + list(ownArgs) + sharedLine;
        return [`${component.name}.md`, componentPage(component, argsText, list)];
      }),
    ),
  };
  return {
    "api.txt": apiReport(api),
    ...Object.fromEntries(
      Object.entries(pages).map(([file, text]) => [file, GENERATED_HEADER + text]),
    ),
  };
}

type Form = readonly PublicMember[];

const commonTo = (forms: readonly Form[]): PublicMember[] =>
  (forms.at(-1) ?? []).filter(({ name }) =>
    forms.every((form) => form.some((arg) => arg.name === name)),
  );

/** Lists the arguments in which a component's two forms differ. Empty if there is only one form. */
function choiceOf(forms: readonly Form[], list: Lister): string {
  if (forms.length < 2) return "";
  const common = commonTo(forms).map(({ name }) => name);
  const lists = forms.map((form) => list(form.filter(({ name }) => !common.includes(name))));
  return `Either:\n\n${lists.join("\n\nOr:\n\n")}\n\nWith both:\n\n`;
}

/**
 * If a component shares at least this many arguments with an earlier component, its reference page
 * links to the earlier component's page instead of repeating the arguments.
 */
const MIN_SHARED_ARGS = 5;
const names = (members: readonly PublicMember[]): string =>
  members.map(({ name }) => `\`${name}\``).join(", ");

/**
 * True if the type `whole` already documents every field of the first type, so that the first type
 * needs no section on the types page.
 */
const isDocumentedBy = ({ name, members }: PublicItem, whole: PublicItem): boolean =>
  members.length > 0 &&
  name !== whole.name &&
  members.every((own) =>
    whole.members.some((each) => each.name === own.name && each.meaning.startsWith(own.meaning)),
  );

const index = (components: readonly PublicComponent[]): string =>
  `# Reference

[Commands](commands.md) · [Settings](settings.md) · the components of the [npm package](../../components/README.md), with their
[types](types.md). Each is \`new NAME(name, args, options)\`. An \`Input<T>\` is a \`T\` or an output of
another resource. Arguments without a type are \`Input<string>\`, outputs \`Output<string>\`.

${components.map(({ name, text }) => `- [\`${name}\`](${name}.md): ${headOf(text)}`).join("\n")}
`;

const componentPage = (
  { name, text, example, members }: PublicComponent,
  args: string,
  list: Lister,
): string =>
  `# ${name}

${linked(text)}

\`\`\`ts
${example}
\`\`\`

## Arguments

${args}
${members.length === 0 ? "" : `\n## Outputs\n\n${list(members)}\n`}`;

const typesPage = (types: readonly PublicItem[], list: Lister): string =>
  `# Types

${types.map((type) => typeSection(type, list)).join("\n\n")}
`;

function typeSection({ name, text, members, type }: PublicItem, list: Lister): string {
  const paragraphs = [`## ${name}`, linked(text)];
  if (type !== "") paragraphs.push(`\`\`\`ts\n${type}\n\`\`\``);
  if (members.length > 0) paragraphs.push(list(members));
  return paragraphs.join("\n\n");
}

type Lister = (members: readonly PublicMember[]) => string;

/**
 * Returns a function that formats properties as a Markdown list, with the required properties
 * first. Each entry shows the property's type, unless the type is `Input<string>` or
 * `Output<string>`, and links to the first public type that the property refers to.
 */
function memberLister(
  components: readonly PublicComponent[],
  types: readonly PublicItem[],
): Lister {
  const urls = new Map([
    ...components.map(({ name }) => [name, `${name}.md`] as const),
    ...types.map(({ name }) => [name, `types.md#${name.toLowerCase()}`] as const),
  ]);
  const signature = ({ name, type, byDefault }: PublicMember): string => {
    const short = type.replaceAll("pulumi.", "").replaceAll(/\s+/g, " ");
    const isText = /^(In|Out)put<string>$/.test(short);
    const optionalMark = byDefault === undefined ? "" : "?";
    const annotation = isText ? "" : `: ${short}`;
    const code = `\`${name}${optionalMark}${annotation}\``;
    const [url] = wordsOf(type).flatMap((word) => urls.get(word) ?? []);
    return url === undefined ? code : `[${code}](${url})`;
  };
  return (members) =>
    [...members]
      .sort((a, b) => Number(a.byDefault !== undefined) - Number(b.byDefault !== undefined))
      .map((member) => {
        const description = `${member.meaning} ${defaultOf(member.byDefault)}`
          .trim()
          .replaceAll(/\s+/g, " ");
        return `- ${signature(member)}${description === "" ? "" : `: ${linked(description)}`}`;
      })
      .join("\n");
}

/**
 * Turns the text of a `@default` tag into a sentence for the reference. The tag holds either a
 * value, optionally followed by an explanation in parentheses, or a hyphen and a description.
 */
function defaultOf(byDefault = "none"): string {
  if (/^(- )?none$/.test(byDefault)) return "";
  if (!byDefault.startsWith("- ")) return `Default: ${byDefault.replace(/^.*?(?= \(|$)/, "`$&`")}.`;
  if (byDefault.startsWith("- none: ")) return `${byDefault.replace("- none: ", "Without it: ")}.`;
  return `${byDefault.replace("- ", "Default: ")}.`;
}

const wordsOf = (text: string): string[] => text.match(/\w+/g) ?? [];

/** Turns every path of a Markdown file under docs/ in the text into a Markdown link. */
const linked = (text: string): string =>
  text.replaceAll(/\bdocs\/([\w/-]+\.md)/g, "[docs/$1](../$1)");

/**
 * Returns a component's summary for the index page: its doc comment up to the first period, colon,
 * comma or parenthesis.
 */
const headOf = (text: string): string =>
  (/^[^.:,(]+/.exec(text)?.[0] ?? "").trim().replaceAll("\n", " ");
