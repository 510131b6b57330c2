import type { SpecNames } from "../../harness/spec/types/specNames.ts";
import {
  constantLines,
  fieldTypes,
  hasKind,
  listConstructors,
  toCodegenModel,
  toSentence,
  snakeCase,
  type CodegenType,
  type Struct,
} from "../codegen.ts";

/** Generates source for Python, in the style of ruff and black. */
export const generateTypes = (specNames: SpecNames): string => {
  const names = toCodegenModel(specNames);
  const types = fieldTypes(names).map(formatType).join(" ");
  const listUsedNames = (imported: readonly string[]): string =>
    imported.filter((name) => new RegExp(`\\b${name}\\b`).test(types)).join(", ");
  const collections = listUsedNames(["Mapping", "Sequence"]);
  const imports = [
    ...(collections === "" ? [] : [`from collections.abc import ${collections}`]),
    ...(listUsedNames(["AbstractSet"]) === "" ? [] : ["from collections.abc import Set as AbstractSet"]),
    `from typing import ${[listUsedNames(["Any"]), "TypedDict"].filter((name) => name !== "").join(", ")}`,
  ];
  return [
    `# Written by \`npx tla-conformance types\` from ${names.from}, not by hand.`,
    "",
    ...imports,
    "",
    ...constantLines(
      names,
      (name) => snakeCase(name).toUpperCase(),
      (name, value) => `${name} = ${value}`,
    ),
    "",
    [
      ...names.structs.map(formatTypedDict),
      ...listConstructors(names, snakeCase).map(
        ({
          name,
          tag,
          payload,
        }) => `def ${name}(${payload === null ? "" : `value: ${formatType(payload)}`}) -> Variant:
    return {"tag": "${tag}", "value": ${payload === null ? "[]" : "value"}}
`,
      ),
    ].join("\n\n"),
  ].join("\n");
};

/**
 * Generates a TypedDict. The functional syntax is used for invalid identifiers and for `I`, `O` and `l`,
 * which linters reject. `State` is not total, because a trace may omit variables.
 */
const formatTypedDict = ({ name, description, fields }: Struct): string => {
  const doc = toSentence(description);
  const isPartial = name === "State";
  if (fields.some(([field]) => !/^[A-Za-z_]\w*$/.test(field) || KEYWORDS.has(field) || /^[IOl]$/.test(field)))
    return `# ${doc}
${name} = TypedDict(
    "${name}",
    {
${fields.map(([field, type]) => `        "${field}": ${formatType(type)},\n`).join("")}    },
${isPartial ? "    total=False,\n" : ""})
`;
  return `class ${name}(TypedDict${isPartial ? ", total=False" : ""}):
    """${doc}"""

${fields.map(([field, type]) => `    ${field}: ${formatType(type)}\n`).join("")}`;
};

const KEYWORDS = new Set(
  (
    "False None True and as assert async await break class continue def del elif else except finally for from global " +
    "if import in is lambda nonlocal not or pass raise return try while with yield"
  ).split(" "),
);

const formatType = (type: CodegenType): string => {
  switch (type.kind) {
    case "any":
      return "Any";
    case "integer":
    case "bigint":
      return "int";
    case "boolean":
      return "bool";
    case "string":
      return "str";
    case "list":
      return `Sequence[${formatType(type.element)}]`;
    case "set":
      return `AbstractSet[${formatKeyType(type.element)}]`;
    case "map":
      return `Mapping[${formatKeyType(type.key)}, ${formatType(type.value)}]`;
    case "struct":
      return type.name;
  }
};

/** A dict is not hashable, so it cannot be a set element or a key. */
const formatKeyType = (type: CodegenType): string => (hasKind(type, "struct") ? "Any" : formatType(type));
