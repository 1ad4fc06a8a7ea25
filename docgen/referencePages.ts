import { isDeepStrictEqual } from "node:util";
import {
  apiReport,
  componentsOf,
  type PublicApi,
  type PublicComponent,
  type PublicItem,
  type PublicMember,
  typesOf,
} from "./api.ts";
import { commandsPage } from "./commandsPage.ts";
import { settingsPage } from "./settingsPage.ts";

export const GENERATED = "<!-- Written by `npm run reference`. -->\n\n";

/**
 * The generated files of docs/reference/: commands, settings, a page for each component, one for
 * the types, and the bare declarations.
 */
export function referencePages(api: PublicApi): Record<string, string> {
  const [components, types] = [componentsOf(api), typesOf(api)];
  const args = new Set(components.map(({ argsType }) => argsType));
  const shared = types.filter(
    (type) => !args.has(type.name) && !types.some((each) => isPart(type, each)),
  );
  const list = lister(components, shared);
  const argsOf = ({ argsType }: PublicComponent) =>
    types.find(({ name }) => name === argsType)?.members ?? [];
  const pages = {
    "README.md": index(components),
    "commands.md": commandsPage(),
    "settings.md": settingsPage(),
    "types.md": typesPage(shared, list),
    ...Object.fromEntries(
      components.map((component, index) => {
        const all = argsOf(component);
        const [twin] = components.slice(0, index).flatMap((each) => {
          const same = all.filter((own) =>
            argsOf(each).some((other) => isDeepStrictEqual(own, other)),
          );
          return same.length < MANY ? [] : [{ name: each.name, same }];
        });
        const own = all.filter((each) => !twin?.same.includes(each));
        const others = twin
          ? `\n- As in [\`${twin.name}\`](${twin.name}.md): ${names(twin.same)}`
          : "";
        return [`${component.name}.md`, componentPage(component, list(own) + others, list)];
      }),
    ),
  };
  return {
    "api.txt": apiReport(api),
    ...Object.fromEntries(Object.entries(pages).map(([file, text]) => [file, GENERATED + text])),
  };
}

/** A component that shares this many arguments with another links to that one's page. */
const MANY = 5;
const names = (members: readonly PublicMember[]): string =>
  members.map(({ name }) => `\`${name}\``).join(", ");

/** Whether another type already documents all the fields of this one. */
const isPart = ({ name, members }: PublicItem, whole: PublicItem): boolean =>
  members.length > 0 &&
  name !== whole.name &&
  members.every((own) =>
    whole.members.some((each) => each.name === own.name && each.meaning.startsWith(own.meaning)),
  );

const index = (components: readonly PublicComponent[]): string =>
  `# Reference

[Commands](commands.md) · [Settings](settings.md) · the components of the [npm package](../../components/README.md), with their
[types](types.md) and [declarations](api.txt). Each is \`new NAME(name, args, options)\`. An \`Input<T>\` is a \`T\` or an output of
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

${types
  .map(({ name, text, members, type }) =>
    [
      `## ${name}`,
      linked(text),
      ...(type === "" ? [] : [`\`\`\`ts\n${type}\n\`\`\``]),
      ...(members.length === 0 ? [] : [list(members)]),
    ].join("\n\n"),
  )
  .join("\n\n")}
`;

type Lister = (members: readonly PublicMember[]) => string;

/**
 * Lists members, required ones first, with their types unless they are strings. Links to the first
 * public type that a member names.
 */
function lister(components: readonly PublicComponent[], types: readonly PublicItem[]): Lister {
  const places = new Map([
    ...components.map(({ name }) => [name, `${name}.md`] as const),
    ...types.map(({ name }) => [name, `types.md#${name.toLowerCase()}`] as const),
  ]);
  const signature = ({ name, type, byDefault }: PublicMember): string => {
    const short = type.replaceAll("pulumi.", "").replaceAll(/\s+/g, " ");
    const isText = /^(In|Out)put<string>$/.test(short);
    const code = `\`${name}${byDefault === undefined ? "" : "?"}${isText ? "" : `: ${short}`}\``;
    const [place] = wordsOf(type).flatMap((word) => places.get(word) ?? []);
    return place === undefined ? code : `[${code}](${place})`;
  };
  return (members) =>
    [...members]
      .sort((a, b) => Number(a.byDefault !== undefined) - Number(b.byDefault !== undefined))
      .map((member) => {
        const told = `${member.meaning} ${defaultOf(member.byDefault)}`
          .trim()
          .replaceAll(/\s+/g, " ");
        return `- ${signature(member)}${told === "" ? "" : `: ${linked(told)}`}`;
      })
      .join("\n");
}

/**
 * A default is a value, perhaps with an explanation in parentheses, or a description after a
 * hyphen.
 */
function defaultOf(byDefault = "none"): string {
  if (/^(- )?none$/.test(byDefault)) return "";
  if (!byDefault.startsWith("- ")) return `Default: ${byDefault.replace(/^.*?(?= \(|$)/, "`$&`")}.`;
  return `${byDefault.replace(/^- (none: )?/, (start) => (start === "- " ? "Default: " : "Without it: "))}.`;
}

const wordsOf = (text: string): string[] => text.match(/\w+/g) ?? [];

/** Turns paths under docs/ into links. */
const linked = (text: string): string =>
  text.replaceAll(/\bdocs\/([\w/-]+\.md)/g, "[docs/$1](../$1)");

/** What a component is, up to the first detail. */
const headOf = (text: string): string =>
  (/^[^.:,(]+/.exec(text)?.[0] ?? "").trim().replaceAll("\n", " ");
