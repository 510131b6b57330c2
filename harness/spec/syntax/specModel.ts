import {
  unwrapSubstitutions,
  type Declaration,
  type Definition,
  type Expression,
  type Parameter,
  type SpecModel,
  type BoundGroup,
  type OperatorRef,
} from "./expression.ts";
import { createYielder } from "../../common/createYielder.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { effectOf, type Effect } from "../../tlc/sideEffects.ts";
import { unqualifiedName } from "./scope.ts";
import { child, childrenOf, childText, parseXml, type XmlNode } from "./xml.ts";

/** The modules that ship with TLC. Their definitions are used by name and never expanded. */
const STANDARD_MODULES = new Set([
  "--TLA+ BUILTINS--",
  ...["Naturals", "Integers", "Reals", "Sequences", "FiniteSets", "Bags", "TLC", "TLCExt", "Json"],
  ...["Randomization", "RealTime", "Toolbox"],
]);

/**
 * Builds the semantic model of a spec from SANY's XML export. If the XML is that of a module which only
 * extends the spec, it also reveals which definitions are LOCAL. Rejects on XML that SANY would not produce,
 * and if `signal` is aborted.
 */
export const parseSpecModel = async (
  xml: string,
  rootModule: string,
  signal?: AbortSignal,
): Promise<SpecModel> => {
  const root = await parseXml(withShortLocations(xml), signal);
  const symbols = symbolsOf(root);
  const symbolsOfKind = (kind: string) => [...symbols.values()].filter(({ node }) => node.name === kind);
  // A module lists only what it declares, defines, extends or instantiates (`Inst!Op`).
  const membersByModule = new Map(
    symbolsOfKind("ModuleNode").map(({ node }) => [childText(node, "uniquename"), node.children]),
  );
  const listMembers = (module: string, kind = "UserDefinedOpKindRef"): readonly string[] => {
    const members = membersByModule.get(module);
    if (members === undefined) throw new Error(`SANY's XML does not describe module ${module}`);
    return referencedUids(members, kind);
  };
  const modules = [...membersByModule.keys()];
  const exportedUids = new Set(listMembers(childText(root, "RootModule")));
  const localUids = new Set(listMembers(rootModule).filter((uid) => !exportedUids.has(uid)));
  const definitions: Definition[] = [];
  const yieldToEventLoop = createYielder();
  for (const symbol of symbolsOfKind("UserDefinedOpKind")) {
    definitions.push(...definitionOf(symbol, symbols));
    await yieldToEventLoop();
    signal?.throwIfAborted();
  }
  const declarations = listMembers(childText(root, "RootModule"), "OpDeclNodeRef")
    .flatMap((uid) => symbols.get(uid) ?? [])
    .map(declarationOf);
  return {
    rootModule,
    modules,
    constants: declarations.filter(({ kind }) => kind === "constant"),
    variables: declarations.filter(({ kind }) => kind === "variable"),
    definitions: new Map(definitions.map((definition) => [definition.uid, definition])),
    exported: indexByName(definitions.filter(({ uid }) => exportedUids.has(uid))),
    local: indexByName(definitions.filter(({ uid }) => localUids.has(uid))),
    visibleByModule: new Map(modules.map((module) => [module, listMembers(module)])),
    parameters: new Map(symbolsOfKind("FormalParamNode").map((symbol) => [symbol.uid, parameterOf(symbol)])),
    theoremInvariants: [
      ...new Set(symbolsOfKind("TheoremNode").flatMap((symbol) => theoremInvariants(symbol, symbols))),
    ],
    assumptions: symbolsOfKind("AssumeNode")
      .flatMap(({ node }) => childrenOf(node, "body"))
      .map((body) => decodeBody(body, symbols)),
  };
};

export const isStandardModule = (module: string): boolean => STANDARD_MODULES.has(module);

/**
 * Returns the module that contains the body of a definition. `Inst!Op` itself is located in the module with
 * the INSTANCE.
 */
export const definingModule = ({ body }: Definition): string => unwrapSubstitutions(body).inner.at.module;

/** Returns the effect of an operator itself, not counting what its body uses. */
export const definitionEffect = (definition: Definition | undefined): Effect | undefined =>
  definition && effectOf(definingModule(definition), unqualifiedName(definition.name));

/**
 * Returns the names of the spec's state functions and constant definitions without parameters. An event may
 * log them like variables.
 */
export const stateDefinitions = ({ model }: { readonly model: SpecModel }): readonly string[] =>
  [...model.exported.values()]
    .filter(
      (definition) =>
        definition.level <= 1 &&
        definition.parameters.length === 0 &&
        !isStandardModule(definingModule(definition)),
    )
    .map(({ name }) => name);

/** Looks up a definition of the root module by name, including LOCAL definitions. */
export const globalDefinition = (name: string, { exported, local }: SpecModel): Definition | undefined =>
  exported.get(name) ?? local.get(name);

/** Returns the UIDs of the reference nodes of the given kind. */
const referencedUids = (nodes: readonly XmlNode[], kind: string): readonly string[] =>
  nodes.filter(({ name }) => name === kind).map((reference) => childText(reference, "UID"));

const indexByName = (definitions: readonly Definition[]): ReadonlyMap<string, Definition> =>
  new Map(definitions.map((definition) => [definition.name, definition]));

const symbolsOf = (root: XmlNode): Symbols =>
  new Map(
    childrenOf(root, "context").flatMap((entry) => {
      const uid = childText(entry, "UID");
      const node = entry.children.find(({ name }) => name !== "UID");
      return node === undefined ? [] : [[uid, { uid, node }]];
    }),
  );

const parameterOf = ({ uid, node }: SpecSymbol): Parameter => ({
  uid,
  name: childText(node, "uniquename"),
  arity: Number(childText(node, "arity")),
});

const declarationOf = (symbol: SpecSymbol): Declaration => ({
  ...parameterOf(symbol),
  kind: childText(symbol.node, "kind") === "2" ? "constant" : "variable",
  at: rangeOf(symbol.node),
});

const definitionOf = ({ uid, node }: SpecSymbol, symbols: Symbols): readonly Definition[] =>
  childrenOf(node, "body").map((body) => ({
    uid,
    name: childText(node, "uniquename"),
    level: Number(childText(node, "level")),
    at: rangeOf(node),
    parameters: childrenOf(node, "params")
      .flatMap(({ children }) => referencedUids(children, "FormalParamNodeRef"))
      .flatMap((parameter) => symbols.get(parameter) ?? [])
      .map(parameterOf),
    body: decodeBody(body, symbols),
    recursive: child(node, "recursive") !== undefined,
  }));

/**
 * Decodes the body of a definition. Bodies from standard modules become opaque, so their INSTANCE
 * substitutions are dropped.
 */
const decodeBody = (body: XmlNode, symbols: Symbols): Expression => {
  let inner = body;
  while (inner.name === "SubstInNode") inner = child(inner, "body")?.children[0] ?? inner;
  const at = rangeOf(inner);
  return isStandardModule(at.module)
    ? { kind: "opaque", description: "defined in a standard module", origin: "standard", at, level: 0 }
    : decodeExpression(body, symbols);
};

/**
 * Returns the operators without parameters that a theorem declares to be invariants, as in `Spec => []A` or
 * `[](A /\ B)`. It works directly on the XML, because theorems may contain constructs that the harness cannot
 * decode and does not need.
 */
export const theoremInvariants = (theorem: SpecSymbol, symbols: Symbols): readonly string[] => {
  const collectNames = (node: XmlNode, isAlways: boolean): readonly string[] => {
    const [reference] = node.name === "OpApplNode" ? childrenOf(node, "operator") : [];
    const symbol = reference && symbols.get(childText(reference, "UID"));
    if (symbol === undefined) return [];
    const name = childText(symbol.node, "uniquename");
    const operands = childrenOf(node, "operands");
    if (name === "\\land" || name === "$ConjList")
      return operands.flatMap((operand) => collectNames(operand, isAlways));
    if (isAlways) return reference?.name === "UserDefinedOpKindRef" && operands.length === 0 ? [name] : [];
    if (name === "=>") return operands.slice(1).flatMap((operand) => collectNames(operand, false));
    return name === "[]" ? operands.flatMap((operand) => collectNames(operand, true)) : [];
  };
  return childrenOf(theorem.node, "body").flatMap((body) => collectNames(body, false));
};

/** An entry in SANY's symbol table. */
interface SpecSymbol {
  readonly uid: string;
  readonly node: XmlNode;
}

export type Symbols = ReadonlyMap<string, SpecSymbol>;

/** Decodes an XML node into an expression. Node kinds that the harness does not analyze become opaque. */
export const decodeExpression = (node: XmlNode, symbols: Symbols): Expression => {
  const common = { at: rangeOf(node), level: Number(child(node, "level")?.text ?? "0") };
  const decode = (inner: XmlNode): Expression => decodeExpression(inner, symbols);
  switch (node.name) {
    case "OpApplNode": {
      if (!appliesOperator(node)) return { kind: "opaque", ...common, description: "a theorem" };
      const operator = operatorOf(onlyChild(node, "operator"), symbols);
      const parts = childrenOf(node, "operands").map(decode);
      const operands = operator.name === "$Case" ? parts.map(markOtherArm) : parts;
      const bound = childrenOf(node, "boundSymbols").map((group) => decodeBound(group, symbols));
      return { kind: "apply", ...common, operator, operands, bound };
    }
    case "NumeralNode":
      return { kind: "number", ...common, text: child(node, "IntValue")?.text ?? node.text };
    case "StringNode":
      return { kind: "string", ...common, text: child(node, "StringValue")?.text ?? node.text };
    case "LetInNode": {
      const definitions = referencedUids(childrenOf(node, "opDefs"), "UserDefinedOpKindRef");
      return { kind: "let", ...common, definitions, body: decode(onlyChild(node, "body")) };
    }
    case "AtNode":
      return { kind: "at", ...common };
    case "OpArgNode":
      return { kind: "operator", ...common, operator: operatorOf(onlyChild(node, "argument"), symbols) };
    case "SubstInNode": {
      const substitutions = childrenOf(node, "substs").flatMap(({ children: [target, value] }) =>
        target && value ? [{ uid: childText(target, "UID"), value: decode(value) }] : [],
      );
      return { kind: "substitution", ...common, substitutions, body: decode(onlyChild(node, "body")) };
    }
    case "LabelNode":
      return decode(onlyChild(node, "body"));
    default:
      return { kind: "opaque", ...common, description: node.name };
  }
};

/**
 * Replaces the guard of the OTHER arm of a CASE with an opaque node. SANY exports it as the string `$Other`,
 * in some versions without a `StringValue` element. The string has no special meaning anywhere else.
 */
const markOtherArm = (arm: Expression): Expression => {
  if (arm.kind !== "apply") return arm;
  const [test, ...body] = arm.operands;
  return test?.kind === "string" && test.text === "$Other"
    ? {
        ...arm,
        operands: [
          { kind: "opaque", at: test.at, level: test.level, description: "OTHER", origin: "otherArm" },
          ...body,
        ],
      }
    : arm;
};

const BOUNDS = String.raw`<begin>(\d+)</begin><end>(\d+)</end>`;
const LOCATION = new RegExp(
  String.raw`<location><column>${BOUNDS}</column><line>${BOUNDS}</line><filename>(\w+)</filename></location>`,
  "g",
);

/** Locations are more than half of the XML. Those in the usual form become one element in place of eight. */
const withShortLocations = (xml: string): string =>
  xml.replaceAll(LOCATION, "<location>$5 $3 $1 $4 $2</location>");

/** Returns the source range of a node. Built-in operators are at line 0. */
const rangeOf = (node: XmlNode): SourceRange => {
  const location = child(node, "location");
  if (location?.children.length === 0) {
    const [module = "", line, column, endLine, endColumn] = location.text.split(" ");
    return {
      module,
      line: Number(line),
      column: Number(column),
      endLine: Number(endLine),
      endColumn: Number(endColumn),
    };
  }
  const coordinate = (name: string, end: string): number => {
    const bounds = location && child(location, name);
    return Number((bounds && child(bounds, end)?.text) ?? "0");
  };
  return {
    module: location === undefined ? "" : childText(location, "filename"),
    line: coordinate("line", "begin"),
    column: coordinate("column", "begin"),
    endLine: coordinate("line", "end"),
    endColumn: coordinate("column", "end"),
  };
};

const decodeBound = (group: XmlNode, symbols: Symbols): BoundGroup => {
  const domain = group.children.find(({ name }) => name !== "FormalParamNodeRef" && name !== "tuple");
  return {
    uids: referencedUids(group.children, "FormalParamNodeRef"),
    tuple: child(group, "tuple") !== undefined,
    domain: domain === undefined ? null : decodeExpression(domain, symbols),
  };
};

const OPERATOR_KINDS: Readonly<Record<string, OperatorRef["kind"]>> = {
  BuiltInKindRef: "builtin",
  UserDefinedOpKindRef: "defined",
  OpDeclNodeRef: "declared",
  FormalParamNodeRef: "parameter",
};

/**
 * Returns false for a reference to a named theorem or assumption, which stands for its formula rather than an
 * operator.
 */
const appliesOperator = (node: XmlNode): boolean =>
  OPERATOR_KINDS[child(node, "operator")?.children[0]?.name ?? ""] !== undefined;

const operatorOf = (reference: XmlNode, symbols: Symbols): OperatorRef => {
  const uid = childText(reference, "UID");
  const symbol = symbols.get(uid);
  const kind = OPERATOR_KINDS[reference.name];
  if (symbol === undefined || kind === undefined) throw new Error(`SANY's XML: unknown symbol ${uid}`);
  return { kind, uid, name: childText(symbol.node, "uniquename") };
};

const onlyChild = (node: XmlNode, name: string): XmlNode => {
  const content = child(node, name)?.children[0];
  if (content === undefined) throw new Error(`SANY's XML: <${node.name}> has no content in <${name}>`);
  return content;
};
