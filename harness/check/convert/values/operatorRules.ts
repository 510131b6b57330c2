import { MAX_DIGITS } from "../../../../traces/format/itf.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import { literalOf } from "./loggedAtoms.ts";
import { anyOf, collectionOf, imageOf, tupleOf, ValueClass } from "./valueClass.ts";

/** Arithmetic on values that are not all constant. Which operands share a class depends on what is mapped. */
export interface Operation {
  readonly operator: keyof typeof ARITHMETIC;
  readonly left: ValueClass;
  readonly right: ValueClass;
  readonly result: ValueClass;
  readonly at: SourceRange;
}

const modulo = (left: bigint, right: bigint): bigint => ((left % right) + right) % right;

/** Each returns undefined if the result is not defined, or would take long to compute. */
export const ARITHMETIC = {
  "+": (left: bigint, right: bigint): bigint => left + right,
  "-": (left: bigint, right: bigint): bigint => left - right,
  "*": (left: bigint, right: bigint): bigint => left * right,
  "^": (left: bigint, right: bigint): bigint | undefined =>
    right >= 0n && BigInt(String(left).length) * right <= 4 * MAX_DIGITS ? left ** right : undefined,
  "\\div": (left: bigint, right: bigint): bigint | undefined =>
    right === 0n ? undefined : (left - modulo(left, right)) / right,
  "%": (left: bigint, right: bigint): bigint | undefined => (right > 0n ? modulo(left, right) : undefined),
} as const;

export const isSum = ({ operator }: Operation): boolean => operator === "+" || operator === "-";

interface Call {
  /** The arithmetic so far, which is analyzed once it is known which classes are mapped. */
  readonly operations: Operation[];
  readonly operands: readonly ValueClass[];
  readonly first: ValueClass;
  readonly second: ValueClass;
  readonly at: SourceRange;
}

/** Records what an operator does with its operands, and returns the class of its result. */
type Rule = (call: Call) => ValueClass;

const predicate =
  (effect?: (call: Call) => unknown): Rule =>
  (call) => {
    effect?.(call);
    return new ValueClass().use("boolean", call.at);
  };

const computed = (at: SourceRange): ValueClass => new ValueClass().use("computed", at);
const asSequence = (sequence: ValueClass, at: SourceRange): ValueClass =>
  collectionOf(new ValueClass(), computed(at).use("other", at)).join(sequence.use("other", at));
const asSet = (set: ValueClass): ValueClass => collectionOf(new ValueClass()).join(set);
const asBag = (bag: ValueClass, at: SourceRange): ValueClass =>
  collectionOf(computed(at).use("other", at), new ValueClass()).join(bag);

const arithmetic =
  (operator: Operation["operator"]): Rule =>
  ({ first: left, second: right, at, operations }) => {
    const [first, second] = [left.constant ?? "", right.constant ?? ""];
    const isConstant = typeof first !== "string" && typeof second !== "string";
    const digits = isConstant ? ARITHMETIC[operator](BigInt(first), BigInt(second))?.toString() : undefined;
    if (digits !== undefined && digits.length <= MAX_DIGITS)
      return new ValueClass(literalOf({ "#bigint": digits }));
    const operation = { operator, left, right, result: computed(at), at };
    for (const value of [left, right, operation.result])
      value.use("distance", at).use(isSum(operation) ? "distance" : "other", at);
    operations.push(operation);
    return operation.result;
  };

const RULES: Readonly<Record<string, Rule>> = {
  "\\land \\lor \\lnot => \\equiv $ConjList $DisjList": predicate(({ operands, at }) =>
    operands.map((operand) => operand.use("boolean", at)),
  ),
  "TRUE FALSE UNCHANGED ENABLED \\cdot": predicate(),
  "[] <> ~> -+-> $SquareAct $AngleAct $WF $SF IsFiniteSet Assert PrintT EmptyBag": predicate(),
  "= /= \\subseteq": predicate(({ first, second }) => first.join(second)),
  "\\in \\notin": predicate(({ first, second }) => first.join(second.item())),
  // No value flows between the operands, so only `completeFlow` joins their classes.
  "< > \\leq \\geq": predicate(({ first, at }) => first.use("order", at)),
  "TLCEval \\union \\intersect \\ @@": ({ operands }) => anyOf(...operands),
  $IfThenElse: ({ first, operands, at }) => {
    first.use("boolean", at);
    return anyOf(...operands.slice(1));
  },
  Print: ({ second }) => anyOf(second),
  BOOLEAN: ({ at }) => collectionOf(new ValueClass().use("boolean", at)),
  "Nat Int": ({ at }) => collectionOf(new ValueClass().use("number", at)),
  STRING: ({ at }) => collectionOf(new ValueClass().use("string", at)),
  "..": ({ operands, at }) => {
    const element = anyOf(...operands).use("number", at);
    const isFixed = operands.every(({ constant }) => constant !== undefined);
    return collectionOf(isFixed ? element : element.use("distance", at));
  },
  "+": arithmetic("+"),
  "-": arithmetic("-"),
  "-.": (call) => arithmetic("*")({ ...call, second: new ValueClass(-1) }),
  "*": arithmetic("*"),
  "^": arithmetic("^"),
  "\\div": arithmetic("\\div"),
  "%": arithmetic("%"),
  SUBSET: ({ first }) => collectionOf(asSet(first)),
  $SetEnumerate: ({ operands }) => collectionOf(anyOf(...operands)),
  "UNION RandomElement": ({ first }) => first.item(),
  "DOMAIN BagToSet": ({ first }) => collectionOf(first.key()),
  Cardinality: ({ first, at }) => {
    asSet(first);
    return computed(at);
  },
  $Tuple: ({ operands }) => {
    const tuple = tupleOf(operands);
    // Its keys distinguish the empty sequence from a set.
    if (operands.length === 0) tuple.key();
    return tuple;
  },
  $CartesianProd: ({ operands }) => collectionOf(tupleOf(operands.map((set) => set.item()))),
  "$FcnApply $RcdSelect": ({ first, second }) => imageOf(first, second),
  $SetOfFcns: ({ first, second }) => collectionOf(collectionOf(second.item(), first.item())),
  ":>": ({ first, second }) => collectionOf(second, first),
  Seq: ({ first, at }) => collectionOf(asSequence(collectionOf(first.item()), at)),
  Len: ({ first, at }) => {
    first.use("other", at).use("length", at);
    return computed(at);
  },
  Head: ({ first }) => first.field(1),
  "Tail \\o": ({ operands, at }) => asSequence(anyOf(...operands), at),
  Append: ({ first, second, at }) => asSequence(collectionOf(second).join(first), at),
  SubSeq: ({ first, operands, at }) => {
    for (const bound of operands.slice(1)) bound.use("other", at);
    return asSequence(first, at);
  },
  SetToBag: ({ first, at }) => asBag(collectionOf(new ValueClass(), first.item()), at),
  "\\oplus \\ominus": ({ operands, at }) => asBag(anyOf(...operands), at),
  "IsABag \\sqsubseteq": predicate(({ operands, at }) => asBag(anyOf(...operands), at)),
  BagIn: predicate(({ first, second }) => first.join(second.key())),
  CopiesIn: ({ first, second, at }) => imageOf(asBag(second, at), first),
  BagCardinality: ({ first, at }) => asBag(first, at).item(),
};

/** The rules for the built-in and standard operators that bind no symbols, by SANY's name. */
export const OPERATOR_RULES: ReadonlyMap<string, Rule> = new Map(
  Object.entries(RULES).flatMap(([names, rule]) => names.split(" ").map((name) => [name, rule] as const)),
);

export const ORDER_OPERATORS: readonly string[] = ["<", ">", "\\leq", "\\geq"];

/** The operand that an operator only prints. No behaviour depends on it, so it says nothing about its parts. */
export const PRINTED_OPERAND: ReadonlyMap<string, number> = new Map(
  Object.entries({ Print: 0, PrintT: 0, Assert: 1 }),
);
