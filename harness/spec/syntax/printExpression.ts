import { memoizeByIdentity } from "../../common/collections.ts";
import {
  isOtherGuard,
  subexpressionsOf,
  locationKey,
  collectReachable,
  uidsOf,
  unwrapSubstitutions,
  symbolsUsedBy,
  type Application,
  type BoundGroup,
  type Definition,
  type Expression,
  type OperatorRef,
  type InstanceSubstitution,
  type Parameter,
  type SpecModel,
} from "./expression.ts";
import { printEnabled } from "./enabledInInstance.ts";
import { LIBRARY_INSTANCES, RESERVED_PREFIX } from "../generate/moduleText.ts";
import {
  bind,
  bindFresh,
  ifPrintable,
  scopedName,
  unqualifiedName,
  rootScope,
  UnprintableError,
  bindExpressions,
  type Scope,
} from "./scope.ts";
import { globalDefinition, isStandardModule, definingModule } from "./specModel.ts";
import { digestOf } from "../../tlc/cache/store.ts";
import { isIdentifier, quote } from "../values/value.ts";

/** Prints an expression as TLA+ text, with parentheses wherever precedence could matter. */
export const printExpression = (expression: Expression, scope: Scope): string => {
  switch (expression.kind) {
    case "number":
      return expression.text;
    case "string":
      return quote(expression.text);
    case "at":
      return "@";
    case "operator":
      return printOperatorArgument(expression.operator, scope);
    case "let": {
      const { text, scope: inner } = printDefinitions(expression.definitions, scope);
      return `(LET ${text} IN ${printExpression(expression.body, inner)})`;
    }
    case "substitution":
      return printExpression(expression.body, substitutionScope(expression, scope));
    case "opaque":
      if (isOtherGuard(expression)) return "OTHER";
      throw new UnprintableError(expression.description);
    case "apply":
      return printApplication(expression, scope);
  }
};

const printAll = (expressions: readonly Expression[], scope: Scope): readonly string[] =>
  expressions.map((expression) => printExpression(expression, scope));

/**
 * Returns the scope of a definition's body, with its parameters bound to the given texts. The body of
 * `Inst!Op` is printed inside its instance.
 */
export const bodyScope = (definition: Definition, texts: readonly string[], scope: Scope): Scope => {
  const parameters = definition.parameters.map(({ uid, arity }, index) => {
    const text = texts[index] ?? "";
    return [uid, arity > 0 ? text : `(${text})`] as const;
  });
  const instance = /^(.*!)/.exec(definition.name)?.[1];
  return { ...bind(scope, parameters), prefix: instance ?? scope.prefix };
};

/** Returns the scope inside the body of an instantiated definition. */
export const substitutionScope = (
  { substitutions, prefix = "" }: InstanceSubstitution,
  scope: Scope,
): Scope => {
  const texts = substitutions.map(({ uid, value }) => [uid, printSubstitute(value, scope)] as const);
  return {
    ...bindExpressions(bind(scope, texts), substitutions, scope),
    substituted: new Set([...scope.substituted, ...substitutions.map(({ uid }) => uid)]),
    prefix: prefix === "" ? scope.prefix : prefix,
  };
};

/**
 * Prints the expression that an INSTANCE substitutes for a declared symbol. An operator that takes arguments
 * is not parenthesized.
 */
const printSubstitute = (value: Expression, scope: Scope): string =>
  value.kind === "operator" ? printExpression(value, scope) : `(${printExpression(value, scope)})`;

/** The text that introduces some symbols, and the scope in which they are bound. */
type Binding = Readonly<{ text: string; scope: Scope }>;

/** Prints quantifier bounds such as `x \in S, <<y, z>> \in T`, using fresh names. */
export const printBound = (groups: readonly BoundGroup[], scope: Scope): Binding => {
  const text = groups.map((group) => {
    const names = group.uids.map((uid) => scopedName(scope, uid)).join(", ");
    const symbols = group.tuple ? `<<${names}>>` : names;
    return group.domain === null ? symbols : `${symbols} \\in ${printExpression(group.domain, scope)}`;
  });
  const uids = groups.flatMap((group) => group.uids);
  return { text: text.join(", "), scope: bindFresh(scope, uids) };
};

/** Prints the definitions of a LET, using fresh names. */
export const printDefinitions = (uids: readonly string[], scope: Scope): Binding => {
  const inner = bindFresh(scope, uids);
  const definitions = uids.map((uid) => definitionOf(uid, scope));
  const recursiveHeads = definitions
    .filter(({ recursive }) => recursive)
    .map(({ uid, parameters }) => scopedName(scope, uid) + placeholders(parameters.length));
  const texts = definitions.map(({ uid, parameters, body }) => {
    const heads = parameters.map(
      (parameter) => scopedName(inner, parameter.uid) + placeholders(parameter.arity),
    );
    const text = printExpression(body, bindFresh(inner, uidsOf(parameters)));
    return `${formatCall(scopedName(scope, uid), heads)} == ${text}`;
  });
  const head = recursiveHeads.length === 0 ? [] : [`RECURSIVE ${recursiveHeads.join(", ")}`];
  return { text: [...head, ...texts].join(" "), scope: inner };
};

const placeholders = (arity: number): string => formatCall("", Array<string>(arity).fill("_"));

const formatCall = (name: string, operands: readonly string[]): string =>
  operands.length === 0 ? name : `${name}(${operands.join(", ")})`;

const printApplication = (application: Application, scope: Scope): string => {
  const { operator, operands } = application;
  if (operator.kind === "builtin") return printBuiltin(application, scope);
  const name = operatorName(operator, scope);
  const texts = printAll(operands, scope);
  if (name === null) return printInlined(operator, texts, scope);
  if (name.startsWith(LAMBDA)) return printLambdaCall(name, texts);
  return isSymbolic(name) && texts.length > 0 ? formatSymbolicCall(name, texts) : formatCall(name, texts);
};

const LAMBDA = "LAMBDA ";

/**
 * Prints the application of a LAMBDA. TLA+ cannot apply one directly, so it is bound to a name that does not
 * occur in its arguments.
 */
const printLambdaCall = (lambdaText: string, texts: readonly string[]): string => {
  const colon = lambdaText.indexOf(" : ");
  const [parameters, body] = [lambdaText.slice(LAMBDA.length, colon), lambdaText.slice(colon + 3)];
  const name = `${RESERVED_PREFIX}f_${shortHash(lambdaText, texts)}`;
  return `(LET ${name}(${parameters}) == ${body} IN ${name}(${texts.join(", ")}))`;
};

const shortHash = (...parts: readonly unknown[]): string => digestOf(...parts).slice(0, 12);

/** Returns whether an operator is infix, prefix or postfix, such as `+`, `\o`, `-.` or a user-defined one. */
const isSymbolic = (name: string): boolean => !/^[A-Za-z0-9_]+(!|$)/.test(name);

const formatSymbolicCall = (name: string, [left = "", right]: readonly string[]): string => {
  if (right !== undefined) return `(${left} ${name} ${right})`;
  return name === "-." ? `(-${left})` : `(${left})${name}`;
};

const printOperatorArgument = (operator: OperatorRef, scope: Scope): string => {
  const isLambda = operator.name === "LAMBDA";
  const name = isLambda ? null : operatorName(operator, scope);
  if (name !== null) return name;
  const definition = definitionOf(operator.uid, scope);
  const uids = uidsOf(definition.parameters);
  const inner = isLambda ? scope : { ...scope, suffix: copySuffix(definition, [], scope) };
  const names = uids.map((uid) => scopedName(inner, uid));
  const body = isLambda
    ? printExpression(definition.body, bindFresh(scope, uids))
    : printInlined(operator, names, scope);
  return `${LAMBDA}${names.join(", ")} : ${body}`;
};

/**
 * Returns the name of an operator, or null if its definition is not accessible by name in a generated module.
 */
const operatorName = (operator: OperatorRef, scope: Scope): string | null => {
  const text = scope.texts.get(operator.uid);
  if (text !== undefined) return text;
  if (operator.kind === "builtin") return operator.name;
  if (operator.kind === "parameter") throw new UnprintableError(`unbound ${operator.name}`);
  return operator.kind === "declared" ? declaredName(operator, scope) : visibleName(operator, scope);
};

/**
 * Returns the name of a declared symbol. Throws for a symbol of an instantiated module, which does not exist
 * outside its INSTANCE.
 */
const declaredName = ({ uid, name }: OperatorRef, { model }: Scope): string => {
  if ([...model.variables, ...model.constants].some((declared) => declared.uid === uid)) return name;
  throw new UnprintableError(`${name} belongs to a module that is only instantiated`);
};

/**
 * Returns the name under which generated modules can access a definition. Returns null if only its own module
 * can, because the definition is LOCAL or belongs to a module that the spec instantiates with parameters.
 */
const visibleName = ({ uid, name }: OperatorRef, scope: Scope): string | null => {
  const { model } = scope;
  const definition = model.definitions.get(uid);
  if (definition === undefined) throw new UnprintableError(name);
  if (model.exported.get(name)?.uid === uid && !isAffectedBySubstitution(definition, scope))
    return isParameterized(definition, model) ? null : name;
  const origin = definingModule(definition);
  if (LIBRARY_INSTANCES.some((libraryModule) => libraryModule === origin))
    return `${RESERVED_PREFIX}${origin}!${unqualifiedName(name)}`;
  const instantiated = findEquivalentInstanceCopy(definition, scope);
  if (
    instantiated !== undefined &&
    model.exported.has(instantiated.name) &&
    !isParameterized(instantiated, model)
  )
    return instantiated.name;
  if (isStandardModule(origin)) throw new UnprintableError(`${name} of ${origin}`);
  return null;
};

/**
 * Returns whether an INSTANCE in this scope substitutes a symbol that the definition uses, which changes its
 * meaning.
 */
const isAffectedBySubstitution = ({ body }: Definition, { model, substituted: symbols }: Scope): boolean => {
  if (symbols.size === 0) return false;
  const usedSymbols = symbolsUsedBy(body, model);
  return [...symbols].some((symbol) => usedSymbols.has(symbol));
};

/**
 * Returns true for an operator of `Inst(p) == INSTANCE M`, where `Inst!Op` has more parameters than `Op` has
 * in M.
 */
const isParameterized = (definition: Definition, model: SpecModel): boolean =>
  parametersOfInstance(definition, model).length > 0;

/** Returns the parameters of `Inst!Op` that belong to its INSTANCE. It shares the others with `Op`. */
export const parametersOfInstance = (
  { name, parameters }: Definition,
  model: SpecModel,
): readonly Parameter[] =>
  name.includes("!") ? parameters.filter(({ uid }) => !operatorParameterUids(model).has(uid)) : [];

const operatorParameterUids = memoizeByIdentity(
  ({ definitions }: SpecModel): ReadonlySet<string> =>
    new Set(
      [...definitions.values()].flatMap(({ name, parameters }) =>
        name.includes("!") ? [] : uidsOf(parameters),
      ),
    ),
);

/**
 * Resolves an operator to its definition. Inside an INSTANCE, it prefers the root module's instantiated copy,
 * if there is one.
 */
export const resolveDefinition = ({ uid, kind }: OperatorRef, scope: Scope): Definition | undefined => {
  const definition = kind === "defined" ? scope.model.definitions.get(uid) : undefined;
  if (definition === undefined || scope.texts.has(uid)) return definition;
  return findEquivalentInstanceCopy(definition, scope) ?? definition;
};

/** The definition and arguments of an operator application. */
export interface Call {
  readonly definition: Definition;
  /**
   * The arguments as TLA+ text. The parameters of an INSTANCE come first: `Inst!Op(p, x)` for
   * `Inst(p)!Op(x)`.
   */
  readonly argumentTexts: readonly string[];
}

/**
 * Resolves an application to its definition and prints its arguments. Returns undefined if the operator has
 * no definition.
 */
export const resolveCall = ({ operator, operands }: Application, scope: Scope): Call | undefined => {
  const original = scope.model.definitions.get(operator.uid);
  if (original === undefined) return undefined;
  const definition =
    (scope.texts.has(operator.uid) ? undefined : findInstanceCopy(original, scope)) ?? original;
  const instanceParameters = definition.parameters.slice(
    0,
    definition.parameters.length - original.parameters.length,
  );
  const texts = instanceParameters.map(({ uid }) => scope.texts.get(uid) ?? "");
  return { definition, argumentTexts: [...texts, ...printAll(operands, scope)] };
};

/**
 * Returns the expansion of a name that a LET defines. Returns null for an action or a definition with
 * parameters, which is not expanded.
 */
export const expandLetDefinition = (uid: string, scope: Scope) => {
  const definition = scope.model.definitions.get(uid);
  if (definition === undefined || definition.parameters.length > 0 || definition.level > 1) return null;
  const text = `(${printExpression(definition.body, scope)})`;
  if (text.length > MAX_EXPANSION_LENGTH) throw new UnprintableError("a long chain of LET definitions");
  return { body: definition.body, text };
};

/** If each definition of a LET uses the previous one twice, their expansions grow exponentially. */
const MAX_EXPANSION_LENGTH = 1_000_000;

/**
 * Returns the root module's instantiated copy of a definition, unless the copy also takes parameters of its
 * INSTANCE.
 */
const findEquivalentInstanceCopy = (definition: Definition, scope: Scope): Definition | undefined => {
  const copy = findInstanceCopy(definition, scope);
  return copy?.parameters.length === definition.parameters.length ? copy : undefined;
};

/**
 * Inside an INSTANCE, returns the root module's copy `Inst!Op` of a definition. The copy carries the
 * substitutions, and the parameters of the INSTANCE are bound in the scope. Returns undefined if the root
 * module has no such definition, or if that definition has a different meaning.
 */
const findInstanceCopy = (definition: Definition, scope: Scope): Definition | undefined => {
  if (scope.prefix === "") return undefined;
  const candidate = globalDefinition(scope.prefix + definition.name, scope.model);
  const isSame = candidate && ifPrintable(() => isInstantiationOf(definition, candidate, scope), false);
  return isSame === true ? candidate : undefined;
};

/**
 * Returns whether `candidate` is the result of instantiating `definition` with the substitutions of this
 * scope.
 */
const isInstantiationOf = (definition: Definition, candidate: Definition, scope: Scope): boolean => {
  const [originalBody, candidateBody] = [
    unwrapSubstitutions(definition.body),
    unwrapSubstitutions(candidate.body),
  ];
  if (locationKey(originalBody.inner.at) !== locationKey(candidateBody.inner.at)) return false;
  const ownUids = uidsOf(definition.parameters);
  const extraUids = uidsOf(candidate.parameters).filter((uid) => !ownUids.includes(uid));
  if (candidate.parameters.length - extraUids.length !== ownUids.length) return false;
  if (extraUids.some((uid) => !scope.texts.has(uid))) return false;
  const bindings = extraUids.map((uid) => [uid, scope.texts.get(uid) ?? ""] as const);
  let outer = bind(rootScope(scope.model), bindings);
  for (const { substitutions } of candidateBody.wrappers.slice(
    0,
    candidateBody.wrappers.length - originalBody.wrappers.length,
  )) {
    const texts = substitutions.map(({ uid, value }) => [uid, printSubstitute(value, outer)] as const);
    if (texts.some(([uid, text]) => scope.texts.get(uid) !== text)) return false;
    outer = bind(outer, texts);
  }
  return true;
};

/** The maximum length of the text that inlining a definition may produce. */
const MAX_INLINED_LENGTH = 100_000;

/**
 * Prints an application of a definition that is not accessible by name, by inlining the definition. A
 * definition with parameters is wrapped in a LET.
 */
const printInlined = (operator: OperatorRef, texts: readonly string[], scope: Scope): string => {
  const definition = definitionOf(operator.uid, scope);
  const { uid, name, parameters, body, recursive } = definition;
  if (body.kind === "opaque") throw new UnprintableError(`${name}: ${body.description}`);
  const inner = { ...scope, suffix: copySuffix(definition, texts, scope) };
  const group = recursive ? recursiveGroup(definition, scope.model) : [uid];
  const text =
    parameters.length === 0 && !recursive
      ? `(${printExpression(body, inner)})`
      : `(LET ${printDefinitions(group, inner).text} IN ${formatCall(scopedName(inner, uid), texts)})`;
  if (text.length > MAX_INLINED_LENGTH) throw new UnprintableError(`${name} is too long to inline`);
  return text;
};

/** Returns a name suffix that distinguishes nested copies of the same definition. */
const copySuffix = ({ uid }: Definition, texts: readonly string[], scope: Scope): string =>
  `_${shortHash(uid, texts, [...scope.texts], scope.prefix, scope.suffix)}`;

const definitionOf = (uid: string, { model }: Scope): Definition => {
  const definition = model.definitions.get(uid);
  if (definition === undefined) throw new UnprintableError(`symbol ${uid}`);
  return definition;
};

/**
 * Returns a recursive definition and the other recursive definitions that it depends on. Each is declared
 * RECURSIVE in its own module, so they can only be inlined together. Definitions of an inner LET are
 * excluded, because they stay in place.
 */
const recursiveGroup = ({ uid: start, body }: Definition, model: SpecModel): readonly string[] => {
  const { expressions, symbols } = collectReachable([body], model);
  const letDefinitions = expressions.flatMap((expression) =>
    expression.kind === "let" ? expression.definitions : [],
  );
  return [...new Set([start, ...symbols])].filter(
    (uid) => model.definitions.get(uid)?.recursive === true && !letDefinitions.includes(uid),
  );
};

const printBuiltin = (application: Application, scope: Scope): string => {
  const { name } = application.operator;
  const writer = WRITERS[name];
  if (writer !== undefined) return writer(application, scope);
  const [first, second, ...rest] = printAll(application.operands, scope);
  if (first === undefined) return name;
  if (name.startsWith("$") || rest.length > 0) throw new UnprintableError(name);
  return second === undefined ? `(${name} ${first})` : `(${first} ${name} ${second})`;
};

type Writer = (application: Application, scope: Scope) => string;

/** Creates a writer that inserts the operands into a fixed template. */
const template =
  (write: (...texts: readonly string[]) => string): Writer =>
  ({ operands }, scope) =>
    write(...printAll(operands, scope));

const delimited =
  (open: string, separator: string, close: string): Writer =>
  ({ operands }, scope) =>
    open + printAll(operands, scope).join(separator) + close;

const comprehension =
  (write: (binders: string, body: string) => string): Writer =>
  ({ bound, operands }, scope) => {
    const binders = printBound(bound, scope);
    return write(binders.text, printAll(operands, binders.scope).join(", "));
  };

const quantifier = (symbol: string): Writer =>
  comprehension((binders, body) => `(${symbol} ${binders} : ${body})`);

/** Prints the pairs of a record constructor, a set of records, a CASE or an EXCEPT. */
const printPairs = (
  operands: readonly Expression[],
  scope: Scope,
  write: (key: Expression, value: string) => string,
): readonly string[] =>
  operands.map(subexpressionsOf).map(([key, value]) => {
    if (key === undefined || value === undefined) throw new UnprintableError("$Pair");
    return write(key, printExpression(value, scope));
  });

const recordWriter =
  (separator: string): Writer =>
  ({ operands }, scope) => {
    const fields = printPairs(operands, scope, (key, value) => {
      if (key.kind !== "string" || !isIdentifier(key.text)) throw new UnprintableError("field name");
      return `${key.text} ${separator} ${value}`;
    });
    return `[${fields.join(", ")}]`;
  };

const writeCase: Writer = ({ operands }, scope) =>
  `(CASE ${printPairs(operands, scope, (key, value) => `${printExpression(key, scope)} -> ${value}`).join(" [] ")})`;

const writeExcept: Writer = ({ operands }, scope) => {
  const [base, ...updates] = operands;
  if (base === undefined) throw new UnprintableError("$Except");
  const texts = printPairs(updates, scope, (path, value) => {
    const selectors = printAll(subexpressionsOf(path), scope);
    return `!${selectors.map((step) => `[${step}]`).join("")} = ${value}`;
  });
  return `[${printExpression(base, scope)} EXCEPT ${texts.join(", ")}]`;
};

const writeApply = template((base, ...args) => `(${base})[${args.join(", ")}]`);

/** Prints `f[x \in S] == e` as a LET, which gives the function the name that its body uses. */
const writeRecursiveFunction: Writer = ({ bound: [self, ...groups], operands }, scope) => {
  if (self === undefined) throw new UnprintableError("$RecursiveFcnSpec");
  const functionName = printBound([self], scope);
  const binders = printBound(groups, functionName.scope);
  const body = printAll(operands, binders.scope).join(", ");
  return `(LET ${functionName.text}[${binders.text}] == ${body} IN ${functionName.text})`;
};

const WRITERS: Readonly<Record<string, Writer>> = {
  "'": delimited("(", "", ")'"),
  ENABLED: ({ operands }, scope) =>
    operands.map((action) => printEnabled(action, scope, printSubstitute)).join(""),
  "\\lnot": delimited("(~", "", ")"),
  $ConjList: delimited("(", " /\\ ", ")"),
  $DisjList: delimited("(", " \\/ ", ")"),
  $SetEnumerate: delimited("{", ", ", "}"),
  $Tuple: delimited("<<", ", ", ">>"),
  $CartesianProd: delimited("(", " \\X ", ")"),
  $SetOfFcns: delimited("[", " -> ", "]"),
  $FcnApply: writeApply,
  // The field name is a string, so `r.f` can be printed as `r["f"]`.
  $RcdSelect: writeApply,
  $RcdConstructor: recordWriter("|->"),
  $SetOfRcds: recordWriter(":"),
  $Except: writeExcept,
  $IfThenElse: template((test, thenText, elseText) => `(IF ${test} THEN ${thenText} ELSE ${elseText})`),
  $Case: writeCase,
  $SquareAct: template((action, subscript) => `[${action}]_(${subscript})`),
  $AngleAct: template((action, subscript) => `<<${action}>>_(${subscript})`),
  $WF: template((subscript, action) => `WF_(${subscript})(${action})`),
  $SF: template((subscript, action) => `SF_(${subscript})(${action})`),
  $BoundedExists: quantifier("\\E"),
  $BoundedForall: quantifier("\\A"),
  $UnboundedExists: quantifier("\\E"),
  $UnboundedForall: quantifier("\\A"),
  $BoundedChoose: quantifier("CHOOSE"),
  $UnboundedChoose: quantifier("CHOOSE"),
  $FcnConstructor: comprehension((binders, body) => `[${binders} |-> ${body}]`),
  $RecursiveFcnSpec: writeRecursiveFunction,
  $NonRecursiveFcnSpec: comprehension((binders, body) => `[${binders} |-> ${body}]`),
  $SubsetOf: comprehension((binders, body) => `{${binders} : ${body}}`),
  $SetOfAll: comprehension((binders, body) => `{${body} : ${binders}}`),
};
