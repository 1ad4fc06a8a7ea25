import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder } from "../workshop.ts";

/** What docs/reference/api.txt uses without importing. */
const IMPORTS = `
import type { local, remote, types } from "@pulumi/command";
import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
`;

/** What a program does with a value: gets the value from the package's type, or supplies it. */
type Use = "read" | "pass";

/**
 * Compiles declarations in the format of docs/reference/api.txt, and throws if they have errors.
 * Returns a function that lists what a program for one version cannot do with another version, as
 * `read PATH`, `pass PATH` or `missing PATH`.
 */
export function compileVersions(versions: Readonly<Record<string, string>>) {
  const folder = scratchFolder();
  symlinkSync(join(PROJECT, "node_modules"), join(folder, "node_modules"));
  const fileOf = (version: string) => join(folder, `${version}.mts`);
  for (const [version, text] of Object.entries(versions))
    writeFileSync(fileOf(version), IMPORTS + text);
  const program = ts.createProgram(Object.keys(versions).map(fileOf), {
    module: ts.ModuleKind.NodeNext,
    strict: true,
    exactOptionalPropertyTypes: true,
    types: [],
  });
  const checker = program.getTypeChecker();

  function exportsOf(version: string): ts.Symbol[] {
    const file = program.getSourceFile(fileOf(version)) as ts.SourceFile;
    // A name that does not resolve would be `any`, and so compatible with everything.
    const [error] = program.getSemanticDiagnostics(file);
    if (error)
      throw new Error(`${version}: ${ts.flattenDiagnosticMessageText(error.messageText, "\n")}`);
    return checker.getExportsOfModule(checker.getSymbolAtLocation(file) as ts.Symbol);
  }

  return (former: string, current: string): string[] => {
    const successors = exportsOf(current);
    return exportsOf(former).flatMap((symbol) => {
      const successor = successors.find(({ name }) => name === symbol.name);
      return successor ? breaksOfExport(checker, symbol, successor) : `missing ${symbol.name}`;
    });
  };
}

function breaksOfExport(checker: ts.TypeChecker, former: ts.Symbol, current: ts.Symbol): string[] {
  const { name, flags } = former;
  const isValue = (flags & ts.SymbolFlags.Value) !== 0;
  const typeOf = (symbol: ts.Symbol) =>
    isValue ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol);
  // Only the package makes its classes and functions, so a class may gain outputs.
  return breaksOfType(
    checker,
    name,
    typeOf(former),
    typeOf(current),
    isValue ? ["read"] : ["read", "pass"],
  );
}

function breaksOfType(
  checker: ts.TypeChecker,
  path: string,
  former: ts.Type,
  current: ts.Type,
  uses: readonly Use[],
): string[] {
  const inMembers = breaksOfMembers(checker, path, former, current, uses);
  if (inMembers.length > 0) return inMembers;
  const works = {
    read: checker.isTypeAssignableTo(current, former),
    pass: checker.isTypeAssignableTo(former, current),
  };
  return uses.filter((use) => !works[use]).map((use) => `${use} ${path}`);
}

/** Two types stay assignable to each other when an optional member is removed. */
function breaksOfMembers(
  checker: ts.TypeChecker,
  path: string,
  former: ts.Type,
  current: ts.Type,
  uses: readonly Use[],
): string[] {
  const successors = ownMembers(checker, current);
  return ownMembers(checker, former).flatMap((member) => {
    const memberPath = `${path}.${member.name}`;
    const namesakes = successors.filter(({ name }) => name === member.name);
    if (namesakes.length === 0) return `missing ${memberPath}`;
    // Each variant of a union may have a member of this name, and one match is enough.
    const results = namesakes.map((successor) =>
      breaksOfType(
        checker,
        memberPath,
        checker.getTypeOfSymbol(member),
        checker.getTypeOfSymbol(successor),
        uses,
      ),
    );
    return results.some((breaks) => breaks.length === 0) ? [] : results.flat();
  });
}

/** Returns the members that the package declares, looking into unions and arrays. */
function ownMembers(checker: ts.TypeChecker, type: ts.Type): ts.Symbol[] {
  if (type.isUnion()) return type.types.flatMap((variant) => ownMembers(checker, variant));
  const element = checker.isArrayType(type) && type.getNumberIndexType();
  if (element) return ownMembers(checker, element);
  const isOwn = (declaration: ts.Declaration) => !declaration.getSourceFile().isDeclarationFile;
  return type.getProperties().filter(({ declarations }) => declarations?.some(isOwn));
}
