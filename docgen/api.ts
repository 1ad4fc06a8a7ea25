import { join } from "node:path";
import ts from "typescript";

/** A name that the npm package exports, with the TypeScript declarations of that name. */
export interface PublicName {
  readonly name: string;
  readonly declarations: readonly ts.Declaration[];
}

/** The public API of the built npm package, read from the package's .d.ts files. */
export interface PublicApi {
  readonly names: readonly PublicName[];
  readonly checker: ts.TypeChecker;
  /**
   * The names of types that a public declaration refers to, but that the package does not export.
   */
  readonly missing: readonly string[];
  /** The errors that the TypeScript compiler reports in the package's .d.ts files. */
  readonly errors: readonly string[];
}

/** Reads the public API of the built npm package in `folder`. */
export function publicApi(folder: string): PublicApi {
  const entryFile = join(folder, "dist", "index.d.ts");
  const program = ts.createProgram([entryFile], {
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
    target: ts.ScriptTarget.ES2022,
    strict: true,
    types: [],
  });
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(entryFile) as ts.SourceFile);
  if (!module) throw new Error(`${entryFile} exports nothing`);
  const symbols = checker.getExportsOfModule(module).map((symbol) => resolveAlias(symbol, checker));
  const names = symbols
    .map((symbol) => ({ name: symbol.name, declarations: symbol.declarations ?? [] }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));

  const missing = new Set<string>();
  const visit = (node: ts.Node): void => {
    if (isPrivate(node)) return;
    const symbol = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node) : undefined;
    const target = symbol && resolveAlias(symbol, checker);
    const isDeclaredInPackage = target?.declarations?.some(
      (each) =>
        // The declaration of a module is a source file, which has no parent node.
        each.parent !== undefined &&
        ts.isSourceFile(statementOf(each).parent) &&
        each.getSourceFile().fileName.startsWith(join(folder, "dist")),
    );
    if (target && isDeclaredInPackage && !symbols.includes(target)) missing.add(target.name);
    ts.forEachChild(node, visit);
  };
  for (const { declarations } of names) declarations.forEach(visit);
  const errors = program
    .getSourceFiles()
    .filter(({ fileName }) => fileName.startsWith(join(folder, "dist")))
    .flatMap((file) => program.getSemanticDiagnostics(file))
    .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n"));
  return { names, checker, missing: [...missing].sort(), errors };
}

/** Returns the npm package's public declarations as text, sorted by name and without comments. */
export function apiReport({ names }: PublicApi): string {
  const printer = ts.createPrinter({ removeComments: true });
  const texts = names.flatMap(({ declarations }) =>
    declarations.map((each) =>
      printer.printNode(
        ts.EmitHint.Unspecified,
        withoutPrivate(statementOf(each)),
        each.getSourceFile(),
      ),
    ),
  );
  return `${texts.join("\n\n")}\n`;
}

export const resolveAlias = (symbol: ts.Symbol, checker: ts.TypeChecker): ts.Symbol =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

/**
 * Returns the enclosing statement for a variable declaration, and any other declaration unchanged.
 */
const statementOf = (declaration: ts.Declaration): ts.Node =>
  ts.isVariableDeclaration(declaration) && ts.isVariableDeclarationList(declaration.parent)
    ? declaration.parent.parent
    : declaration;

export const isPrivate = (node: ts.Node): boolean =>
  ts.canHaveModifiers(node) &&
  (ts.getModifiers(node)?.some(({ kind }) => kind === ts.SyntaxKind.PrivateKeyword) ?? false);

function withoutPrivate(node: ts.Node): ts.Node {
  if (!ts.isClassDeclaration(node)) return node;
  const { modifiers, name, typeParameters, heritageClauses, members } = node;
  const publicMembers = members.filter((member) => !isPrivate(member));
  return ts.factory.updateClassDeclaration(
    node,
    modifiers,
    name,
    typeParameters,
    heritageClauses,
    publicMembers,
  );
}

/** A property of a public interface or class, with the description from its doc comment. */
export interface PublicMember {
  readonly name: string;
  readonly type: string;
  readonly meaning: string;
  /**
   * An optional property's documented default, or "none". Undefined if the property is required.
   */
  readonly byDefault: string | undefined;
}

/**
 * An interface, class, type alias or function that the npm package exports, with its doc comment.
 */
export interface PublicItem {
  readonly name: string;
  readonly text: string;
  readonly members: readonly PublicMember[];
  /**
   * The declared type of a type alias or function, as source text. Empty for an interface or class.
   */
  readonly type: string;
}

/** A Pulumi component that the npm package exports. Every exported class counts as a component. */
export interface PublicComponent extends PublicItem {
  readonly example: string;
  /** The names of the types that the component's `args` constructor parameter may have. */
  readonly argsTypes: readonly string[];
}

/** Returns the components that the npm package exports, sorted by name. */
export const componentsOf = ({ names, checker }: PublicApi): PublicComponent[] =>
  names.flatMap(({ declarations }) =>
    declarations.filter(ts.isClassDeclaration).map((each) => {
      const [, args] = each.members.find(ts.isConstructorDeclaration)?.parameters ?? [];
      const example = ts.getJSDocTags(each).find(({ tagName }) => tagName.text === "example");
      return {
        ...itemOf(each, checker),
        example: commentText(example?.comment).replace(/^```ts\n|\n```$/g, ""),
        argsTypes: args?.type?.getText().split(" | ") ?? [],
      };
    }),
  );

/** Returns the npm package's exports other than components, such as interfaces and functions. */
export const nonComponentExportsOf = ({ names, checker }: PublicApi): PublicItem[] =>
  names.flatMap(({ declarations }) =>
    declarations
      .filter((each) => !ts.isClassDeclaration(each))
      .map((each) => itemOf(each, checker)),
  );

/**
 * Returns the declarations of a class's public properties, or of all of an interface's properties
 * including inherited ones.
 */
function propertiesOf(declaration: ts.Declaration, checker: ts.TypeChecker): ts.Declaration[] {
  if (ts.isClassDeclaration(declaration)) {
    return declaration.members.filter(ts.isPropertyDeclaration).filter((each) => !isPrivate(each));
  }
  if (!ts.isInterfaceDeclaration(declaration)) return [];
  return checker
    .getPropertiesOfType(checker.getTypeAtLocation(declaration))
    .flatMap(({ declarations = [] }) => declarations[0] ?? []);
}

function itemOf(declaration: ts.Declaration, checker: ts.TypeChecker): PublicItem {
  const symbol = checker.getSymbolAtLocation(ts.getNameOfDeclaration(declaration) as ts.Node);
  const [comment] = ts.getJSDocCommentsAndTags(declaration).filter(ts.isJSDoc);
  const properties = propertiesOf(declaration, checker);
  const type =
    ts.isTypeAliasDeclaration(declaration) || ts.isVariableDeclaration(declaration)
      ? (declaration.type?.getText() ?? "")
      : "";
  return {
    name: symbol?.name ?? "",
    text: commentText(comment?.comment),
    members: properties
      .filter((each) => ts.isPropertySignature(each) || ts.isPropertyDeclaration(each))
      .map(memberOf),
    type,
  };
}

export function memberOf(member: ts.PropertySignature | ts.PropertyDeclaration): PublicMember {
  const [comment] = ts.getJSDocCommentsAndTags(member).filter(ts.isJSDoc);
  const byDefault = ts.getJSDocTags(member).find(({ tagName }) => tagName.text === "default");
  return {
    name: member.name.getText(),
    type: member.type?.getText() ?? "",
    meaning: commentText(comment?.comment),
    byDefault: member.questionToken && (byDefault ? commentText(byDefault.comment) : "none"),
  };
}

export const commentText = (comment: string | ts.NodeArray<ts.JSDocComment> | undefined): string =>
  (ts.getTextOfJSDocComment(comment) ?? "").replaceAll(/\{@link ([\w.]+)\}/g, "`$1`").trim();
