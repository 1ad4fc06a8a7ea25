import ts from "typescript";
import { componentsOf, type PublicApi } from "./api.ts";
import { SchemaTypes, schemaToken } from "./schemaTypes.ts";

/**
 * The components that are available only in TypeScript. Their arguments include files or resources
 * of the Node.js program, which a program in another language cannot pass.
 */
export const TYPESCRIPT_ONLY_COMPONENTS: readonly string[] = [
  "EndpointRelease",
  "HostScript",
  "RemoteEngine",
];

/** The fields that the Pulumi package schema copies from the npm package's package.json. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly license: string;
}

/**
 * Returns the Pulumi package schema that makes the components available in other languages. The
 * schema is built from the arguments, outputs and doc comments of the component classes
 * (https://www.pulumi.com/docs/iac/guides/building-extending/packages/schema/).
 */
export function providerSchema(
  api: PublicApi,
  { name, version, description, license }: Manifest,
): object {
  const types = new SchemaTypes(api.checker);
  const offered = componentsOf(api).filter(
    (each) => !TYPESCRIPT_ONLY_COMPONENTS.includes(each.name),
  );
  const resources = offered.map((component) => {
    const declaration = api.names
      .find((each) => each.name === component.name)
      ?.declarations.find(ts.isClassDeclaration);
    if (!declaration) throw new Error(`${component.name} is not a class`);
    const args = declaration.members.find(ts.isConstructorDeclaration)?.parameters[1]?.type;
    if (!args) throw new Error(`the constructor of ${component.name} has no typed args parameter`);
    const inputs = types.fields(args, component.name);
    const outputs = types.outputs(declaration, component.name);
    const resource = {
      description: component.text,
      isComponent: true,
      inputProperties: inputs.properties,
      requiredInputs: inputs.required,
      properties: outputs,
      required: Object.keys(outputs),
    };
    return [schemaToken(component.name), resource] as const;
  });
  return {
    name,
    version,
    description,
    license,
    // Set the Python package name explicitly. Otherwise, when the package is added from a git URL,
    // Pulumi names the Python module OWNER_dockernet.
    language: {
      python: {
        packageName: `pulumi_${name}`,
        pyproject: { enabled: true },
        respectSchemaVersion: true,
      },
    },
    provider: {},
    types: types.collected(),
    resources: Object.fromEntries(resources),
  };
}

/** Returns the Pulumi package schema as the JSON text of components/provider/schema.json. */
export const schemaText = (api: PublicApi, manifest: Manifest): string =>
  `${JSON.stringify(providerSchema(api, manifest), undefined, 2)}\n`;
