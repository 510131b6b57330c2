import {
  unwrap,
  type Declaration,
  type Definition,
  type Expression,
  type Parameter,
  type SpecModel,
  type Application,
  type BoundGroup,
  type OperatorRef,
} from "./expression.ts";
import type { SourceRange } from "../tlc/messages.ts";
import { child, childrenOf, childText, parseXml, type XmlNode } from "./xml.ts";

/** Modules that ship with every TLC; their definitions are used by name and never unfolded. */
const STANDARD_MODULES = new Set([
  "--TLA+ BUILTINS--",
  ...["Naturals", "Integers", "Reals", "Sequences", "FiniteSets", "Bags", "TLC", "TLCExt", "Json"],
  ...["Randomization", "RealTime", "Toolbox"],
]);

/**
 * The model of a spec from the XML of SANY's exporter. The XML may be that of another module that only extends the
 * spec: then it also shows what is LOCAL. Throws on XML that SANY does not write.
 */
export const parseSpecModel = (xml: string, rootModule?: string): SpecModel => {
  const root = parseXml(xml);
  const symbols = symbolsOf(root);
  const all = [...symbols.values()];
  const exported = childText(root, "RootModule");
  const visible = new Set(visibleSymbols(exported, symbols).map(({ uid }) => uid));
  const listed = visibleSymbols(rootModule ?? exported, symbols);
  const hidden = new Set(listed.flatMap(({ uid }) => (visible.has(uid) ? [] : uid)));
  const definitions = all.flatMap((symbol) => definitionOf(symbol, symbols));
  const declarations = listed.flatMap(declarationOf);
  const seen = all.flatMap(({ node }) =>
    node.name === "ModuleNode"
      ? [[childText(node, "uniquename"), references(node.children, "UserDefinedOpKindRef")] as const]
      : [],
  );
  return {
    rootModule: rootModule ?? exported,
    modules: seen.map(([module]) => module),
    constants: declarations.filter(({ kind }) => kind === "constant"),
    variables: declarations.filter(({ kind }) => kind === "variable"),
    definitions: new Map(definitions.map((definition) => [definition.uid, definition])),
    named: byName(definitions.filter(({ uid }) => visible.has(uid))),
    local: byName(definitions.filter(({ uid }) => hidden.has(uid))),
    seen: new Map(seen),
    parameters: new Map(all.flatMap(parameterOf).map((parameter) => [parameter.uid, parameter])),
    theorems: [...new Set(all.flatMap((symbol) => alwaysTrue(symbol, symbols)))],
  };
};

export const isStandardModule = (module: string): boolean => STANDARD_MODULES.has(module);

/** The module that contains the body of a definition; `Inst!Op` itself belongs to the module with the INSTANCE. */
export const originOf = ({ body }: Definition): string => unwrap(body).core.at.module;

/** Definitions of the spec with a value in each state: an event may log them like variables. */
export const stateDefinitions = ({ model }: { readonly model: SpecModel }): readonly string[] =>
  [...model.named.values()].flatMap((definition) => {
    const { name, level, parameters } = definition;
    const isOfState = level <= 1 && parameters.length === 0 && !isStandardModule(originOf(definition));
    return isOfState ? [name] : [];
  });

/** A definition of the root module by name, visible to others or not. */
export const globalDefinition = (name: string, { named, local }: SpecModel): Definition | undefined =>
  named.get(name) ?? local.get(name);

/** SANY's numbers of the symbols of a kind that nodes refer to. */
const references = (nodes: readonly XmlNode[], kind: string): readonly string[] =>
  nodes.filter(({ name }) => name === kind).map((reference) => childText(reference, "UID"));

const byName = (definitions: readonly Definition[]): ReadonlyMap<string, Definition> =>
  new Map(definitions.map((definition) => [definition.name, definition]));

const symbolsOf = (root: XmlNode): Symbols => {
  const context = child(root, "context");
  if (context === undefined) throw new Error("SANY's XML has no <context>");
  return new Map(
    context.children.flatMap((entry) => {
      const node = entry.children.find(({ name }) => name !== "UID");
      return node === undefined ? [] : [[childText(entry, "UID"), { uid: childText(entry, "UID"), node }]];
    }),
  );
};

const declarationOf = ({ uid, node }: SpecSymbol): readonly Declaration[] => {
  if (node.name !== "OpDeclNode") return [];
  const kind = childText(node, "kind") === "2" ? "constant" : "variable";
  const arity = Number(childText(node, "arity"));
  return [{ uid, name: childText(node, "uniquename"), arity, kind, at: placeOf(node) }];
};

const parameterOf = ({ uid, node }: SpecSymbol): readonly Parameter[] =>
  node.name === "FormalParamNode"
    ? [{ uid, name: childText(node, "uniquename"), arity: Number(childText(node, "arity")) }]
    : [];

const definitionOf = ({ uid, node }: SpecSymbol, symbols: Symbols): readonly Definition[] => {
  const body = child(node, "body")?.children[0];
  if (node.name !== "UserDefinedOpKind" || body === undefined) return [];
  return [
    {
      uid,
      name: childText(node, "uniquename"),
      level: Number(childText(node, "level")),
      at: placeOf(node),
      parameters: parametersOf(node, symbols),
      body: decodeBody(body, symbols),
      recursive: child(node, "recursive") !== undefined,
    },
  ];
};

/** Bodies of the standard modules are not analysed, so the INSTANCE substitutions around them are not needed. */
const decodeBody = (body: XmlNode, symbols: Symbols): Expression => {
  let inner = body;
  while (inner.name === "SubstInNode") inner = child(inner, "body")?.children[0] ?? inner;
  const at = placeOf(inner);
  return isStandardModule(at.module)
    ? { kind: "opaque", what: "of a standard module", at, level: 0 }
    : decodeExpression(body, symbols);
};

const parametersOf = (node: XmlNode, symbols: Symbols): readonly Parameter[] =>
  childrenOf(node, "params")
    .flatMap(({ children }) => references(children, "FormalParamNodeRef"))
    .flatMap((uid) => symbols.get(uid) ?? [])
    .flatMap(parameterOf);

/** What the root module lists: only what it declares, defines, extends or instantiates (`Inst!Op`). */
const visibleSymbols = (rootModule: string, symbols: Symbols): readonly SpecSymbol[] => {
  const root = [...symbols.values()].find(
    ({ node }) => node.name === "ModuleNode" && childText(node, "uniquename") === rootModule,
  );
  if (root === undefined) throw new Error(`SANY's XML does not describe module ${rootModule}`);
  return root.node.children
    .filter(({ name }) => name === "OpDeclNodeRef" || name === "UserDefinedOpKindRef")
    .flatMap((reference) => symbols.get(childText(reference, "UID")) ?? []);
};

/**
 * The operators without operands that always hold according to a theorem: `Spec => []A`, `[](A /\ B)`. Reads the XML
 * only: theorems may contain things that the harness cannot decode, and nothing else in them is needed.
 */
export const alwaysTrue = ({ node }: SpecSymbol, symbols: Symbols): readonly string[] => {
  const body = node.name === "TheoremNode" ? child(node, "body")?.children[0] : undefined;
  return body === undefined ? [] : boxed(body, symbols);
};

const boxed = (node: XmlNode, symbols: Symbols): readonly string[] => {
  const { name, operands } = application(node, symbols);
  if (name === "=>") return operands.slice(1).flatMap((operand) => boxed(operand, symbols));
  if (isConjunction(name)) return operands.flatMap((operand) => boxed(operand, symbols));
  return name === "[]" ? operands.flatMap((operand) => named(operand, symbols)) : [];
};

const named = (node: XmlNode, symbols: Symbols): readonly string[] => {
  const { name, operands, defined } = application(node, symbols);
  if (isConjunction(name)) return operands.flatMap((operand) => named(operand, symbols));
  return defined && operands.length === 0 ? [name] : [];
};

const isConjunction = (name: string): boolean => name === "\\land" || name === "$ConjList";

const application = (node: XmlNode, symbols: Symbols) => {
  const reference = node.name === "OpApplNode" ? child(node, "operator")?.children[0] : undefined;
  const symbol = reference === undefined ? undefined : symbols.get(childText(reference, "UID"));
  if (reference === undefined || symbol === undefined) return { name: "", operands: [], defined: false };
  return {
    name: childText(symbol.node, "uniquename"),
    operands: childrenOf(node, "operands"),
    defined: reference.name === "UserDefinedOpKindRef",
  };
};

/** An entry of SANY's symbol table. */
interface SpecSymbol {
  readonly uid: string;
  readonly node: XmlNode;
}

export type Symbols = ReadonlyMap<string, SpecSymbol>;

/** The expression of an XML node; kinds that the harness does not analyse become opaque. */
export const decodeExpression = (node: XmlNode, symbols: Symbols): Expression => {
  const common = { at: placeOf(node), level: Number(child(node, "level")?.text ?? "0") };
  const decode = (inner: XmlNode): Expression => decodeExpression(inner, symbols);
  switch (node.name) {
    case "OpApplNode":
      return appliesOperator(node)
        ? withOther({ kind: "apply", ...common, ...decodeApplication(node, symbols) })
        : { kind: "opaque", ...common, what: "a theorem" };
    case "NumeralNode":
      return { kind: "number", ...common, text: child(node, "IntValue")?.text ?? node.text };
    case "StringNode":
      return { kind: "string", ...common, text: child(node, "StringValue")?.text ?? node.text };
    case "LetInNode":
      return {
        kind: "let",
        ...common,
        definitions: references(childrenOf(node, "opDefs"), "UserDefinedOpKindRef"),
        body: decode(onlyChild(node, "body")),
      };
    case "AtNode":
      return { kind: "at", ...common };
    case "OpArgNode":
      return { kind: "operator", ...common, operator: operatorOf(onlyChild(node, "argument"), symbols) };
    case "SubstInNode":
      return { kind: "substitution", ...common, ...decodeSubstitution(node, symbols) };
    case "LabelNode":
      return decode(onlyChild(node, "body"));
    default:
      return { kind: "opaque", ...common, what: node.name };
  }
};

/**
 * SANY writes the OTHER of a CASE as the string `$Other`, some versions without `StringValue` around it. Nowhere else has
 * that string a meaning.
 */
const withOther = (expression: Application): Application =>
  expression.operator.name === "$Case"
    ? { ...expression, operands: expression.operands.map(withOtherTest) }
    : expression;

const withOtherTest = (arm: Expression): Expression => {
  if (arm.kind !== "apply") return arm;
  const [test, ...body] = arm.operands;
  return test?.kind === "string" && test.text === "$Other"
    ? { ...arm, operands: [{ kind: "opaque", at: test.at, level: test.level, what: "OTHER" }, ...body] }
    : arm;
};

/** Location of a node; built-ins are at line 0. */
const placeOf = (node: XmlNode): SourceRange => {
  const location = child(node, "location");
  const range = (name: string, end: string): number =>
    Number((location && child(location, name) && child(child(location, name) ?? node, end)?.text) ?? "0");
  return {
    module: location === undefined ? "" : childText(location, "filename"),
    line: range("line", "begin"),
    column: range("column", "begin"),
    endLine: range("line", "end"),
    endColumn: range("column", "end"),
  };
};

const decodeApplication = (node: XmlNode, symbols: Symbols) => ({
  operator: operatorOf(onlyChild(node, "operator"), symbols),
  operands: childrenOf(node, "operands").map((operand) => decodeExpression(operand, symbols)),
  bound: childrenOf(node, "boundSymbols").map((group) => decodeBound(group, symbols)),
});

const decodeBound = (group: XmlNode, symbols: Symbols): BoundGroup => {
  const domain = group.children.find(({ name }) => name !== "FormalParamNodeRef" && name !== "tuple");
  return {
    uids: references(group.children, "FormalParamNodeRef"),
    tuple: child(group, "tuple") !== undefined,
    domain: domain === undefined ? null : decodeExpression(domain, symbols),
  };
};

const decodeSubstitution = (node: XmlNode, symbols: Symbols) => ({
  substitutions: childrenOf(node, "substs").flatMap((subst) => {
    const [target, value] = subst.children;
    if (target === undefined || value === undefined) return [];
    return [{ uid: childText(target, "UID"), value: decodeExpression(value, symbols) }];
  }),
  body: decodeExpression(onlyChild(node, "body"), symbols),
});

const OPERATOR_KINDS: Readonly<Record<string, OperatorRef["kind"]>> = {
  BuiltInKindRef: "builtin",
  UserDefinedOpKindRef: "defined",
  OpDeclNodeRef: "declared",
  FormalParamNodeRef: "parameter",
};

/** The name of a theorem or an assumption stands for its formula. */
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
