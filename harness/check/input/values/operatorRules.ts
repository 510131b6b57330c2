import type { SourceRange } from "../../../tlc/messages.ts";
import { anyOf, collectionOf, imageOf, tupleOf, ValueClass } from "./valueClass.ts";

/** An addition or subtraction. Which operand shares a class with the result depends on what is mapped. */
export interface Sum {
  readonly isSubtraction: boolean;
  readonly left: ValueClass;
  readonly right: ValueClass;
  readonly result: ValueClass;
  readonly at: SourceRange;
}

/** A division by a positive constant, with `\div` or `%`. */
export interface Division {
  readonly dividend: ValueClass;
  readonly divisor: number;
  /** Absent for `%`. */
  readonly quotient?: ValueClass;
}

/** The arithmetic of a spec, which is analyzed once it is known which classes are mapped. */
export interface Arithmetic {
  readonly sums: Sum[];
  readonly divisions: Division[];
  /** The size of a set as a subtraction of its elements, which it is if the set is an interval. */
  readonly sizes: Sum[];
}

interface Call extends Arithmetic {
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
  (evaluate: (left: number, right: number) => number, sum?: Pick<Sum, "isSubtraction">): Rule =>
  ({ operands, first: left, second: right, at, sums }) => {
    if (operands.every(({ constant }) => typeof constant === "number"))
      return new ValueClass(evaluate(Number(left.constant), Number(right.constant)));
    const result = computed(at);
    for (const operand of [...operands, result])
      operand.use("distance", at).use(sum ? "distance" : "other", at);
    if (sum) sums.push({ ...sum, left, right, result, at });
    return result;
  };

const division =
  (evaluate: (left: number, right: number) => number, isRemainder: boolean): Rule =>
  (call) => {
    const { first: dividend, second, divisions } = call;
    const result = arithmetic(evaluate)(call);
    const divisor = Number(second.constant);
    if (Number.isInteger(divisor) && divisor > 0)
      divisions.push({ dividend, divisor, ...(!isRemainder && { quotient: result }) });
    return result;
  };

const RULES: Readonly<Record<string, Rule>> = {
  "\\land \\lor \\lnot => \\equiv $ConjList $DisjList": predicate(({ operands, at }) =>
    operands.map((operand) => operand.use("boolean", at)),
  ),
  "TRUE FALSE UNCHANGED ENABLED \\cdot": predicate(),
  "[] <> ~> -+-> $SquareAct $AngleAct $WF $SF IsFiniteSet Assert PrintT EmptyBag": predicate(),
  "= /= \\subseteq": predicate(({ first, second }) => first.join(second)),
  "\\in \\notin": predicate(({ first, second }) => first.join(second.item())),
  "< > \\leq \\geq": predicate(({ first, second, at }) => first.join(second).use("order", at)),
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
    return collectionOf(isFixed ? element : element.use("distance", at).use("interval", at));
  },
  "+": arithmetic((left, right) => left + right, { isSubtraction: false }),
  "-": arithmetic((left, right) => left - right, { isSubtraction: true }),
  "-.": arithmetic((operand) => -operand),
  "*": arithmetic((left, right) => left * right),
  "^": arithmetic((left, right) => left ** right),
  "\\div": division((left, right) => Math.floor(left / right), false),
  "%": division((left, right) => left - right * Math.floor(left / right), true),
  SUBSET: ({ first }) => collectionOf(asSet(first)),
  $SetEnumerate: ({ operands }) => collectionOf(anyOf(...operands)),
  "UNION RandomElement": ({ first }) => first.item(),
  "DOMAIN BagToSet": ({ first }) => collectionOf(first.key()),
  Cardinality: ({ first, at, sizes }) => {
    const [element, result] = [asSet(first).item(), computed(at)];
    sizes.push({ isSubtraction: true, left: element, right: element, result, at });
    return result;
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
    first.use("other", at);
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
