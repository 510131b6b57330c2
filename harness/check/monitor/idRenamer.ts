import { DECIMAL, type ItfRecord, type ItfValue } from "../../../traces/format/itf.ts";
import { hasDuplicateKey, isList } from "../../../traces/format/jsonValue.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceEvent, TraceHeader } from "../../../traces/format/traceTypes.ts";
import { detached } from "../../../traces/logs/logEntry.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { obligationsOf } from "../../spec/properties/obligations.ts";
import { toItf, type TlaValue } from "../../spec/values/value.ts";
import type { SilentRule } from "../convert/composition.ts";
import {
  atomText,
  hasFraction,
  isAtom,
  isIntegerText,
  literalOf,
  replaceIn,
  toAtom,
  type Atom,
  type AtomVisitor,
  type Site,
} from "../convert/values/loggedAtoms.ts";
import { planMappings, type MappingPlan } from "../convert/values/mappingPlan.ts";
import { wholeMilliseconds } from "../convert/values/quantities.ts";
import type { ValueClass } from "../convert/values/valueClass.ts";
import {
  asConvertedClass,
  asIdClass,
  describeIdPlaces,
  type ConvertedClass,
  type MonitoredClass,
} from "../convert/values/idClasses.ts";
import {
  allocateSlot,
  MAX_SLOTS,
  numberPlaceholder,
  realValueOf,
  resemblesPlaceholder,
  stringPlaceholder,
  type Slots,
} from "./slots.ts";

/** The fields of an event on which its steps depend. */
export type EventContent = Pick<TraceEvent, "action" | "args" | "state" | "before" | "where" | "silent">;

/** An argument, or a logged variable or definition. */
interface Place extends Site {
  /** Empty if it has no ids. */
  readonly idPlaces: string;
  readonly idClass: MonitoredClass | undefined;
}

/** In place of the name of an action or a predicate, this stands for the logged state. */
const STATE = "";

/** Replaces the ids in the events of runs that have the same constants by placeholders. */
export class IdRenamer {
  /** Increases when a newly logged name changes which values are ids. Earlier placeholders are then invalid. */
  version = 0;

  readonly #spec: DeclaredSpec;
  readonly #header: TraceHeader;
  /** The atoms in the logged constants, which keep their values. */
  readonly #constants = new Set<string>();
  /** An event for each name that has been logged. */
  readonly #samples: LocatedEvent[] = [];
  readonly #places = new Map<string, Map<string, Place>>();
  /** Whether each entry of `values` has had times, or else integers, which could be times in another unit. */
  readonly #hasTimes = new Map<string, boolean>();
  #plan: MappingPlan | undefined;
  #idClassOf: (root: ValueClass) => MonitoredClass | undefined = () => undefined;
  #slots: Slots = [];
  /** The number of values so far that could not be renamed. */
  #failures = 0;
  #hasMappedConstant = false;

  constructor(spec: DeclaredSpec, header: TraceHeader) {
    this.#spec = spec;
    this.#header = header;
    this.#analyze();
  }

  /** Whether the renaming also does all that `values` in the config file asks for. */
  get mapsValues(): boolean {
    if (this.#spec.declarations.values === undefined) return true;
    const classes = [...(this.#plan?.mappings.keys() ?? [])];
    return (
      this.#plan !== undefined &&
      !this.#hasMappedConstant &&
      classes.every((root) => this.#idClassOf(root) !== undefined)
    );
  }

  /** Adds the new ids of an event to the slots. Returns undefined if renaming could change what the event means. */
  rename(event: EventContent, slots: Slots): EventContent | undefined {
    const { version } = this;
    this.#slots = slots;
    const failures = this.#failures;
    const { action, args, state, before, where, silent } = event;
    // Such arguments belong to any action that has parameters of these names.
    if (action === undefined && args !== undefined) return undefined;
    const renamed = {
      action,
      args: args && this.#renameFields(args, action ?? STATE, event),
      state: state && this.#renameFields(state, STATE, event),
      before: before && this.#renameFields(before, STATE, event),
      where: where && this.#renameOperands(where, event),
      silent: silent?.map((rule): SilentRule => this.#renameRule(rule, event)),
    };
    if (version !== this.version) return this.rename(event, slots);
    return this.#failures > failures || slots.length >= MAX_SLOTS ? undefined : renamed;
  }

  /** Returns false if a variable has a number or string that only looks like the placeholder of an id. */
  isRestorable(name: string, value: TlaValue, slots: Slots): boolean {
    let isRestorable = true;
    const replace = (atom: Atom, { valueClass }: Site): Atom => {
      const isId = valueClass !== undefined && this.#idClassOf(valueClass.root) !== undefined;
      isRestorable &&= isId || realValueOf(literalOf(atom), slots) === undefined;
      return atom;
    };
    replaceIn(toItf(value), this.#toPlace(STATE, name), { replace });
    return isRestorable;
  }

  #renameRule({ action, args, state, where, times }: SilentRule, event: EventContent): SilentRule {
    return {
      action,
      times,
      args: args && this.#renameFields(args, action, event),
      state: state && this.#renameFields(state, STATE, event),
      where: where && this.#renameOperands(where, event),
    };
  }

  #renameOperands(where: Readonly<Record<string, ItfRecord>>, event: EventContent): EventContent["where"] {
    return Object.fromEntries(
      Object.entries(where).map(([name, operands]) => {
        // A predicate without operands may also inspect ids.
        if (!this.#places.has(name)) this.#addPlace(name, undefined, event);
        return [name, this.#renameFields(operands, name, event)];
      }),
    );
  }

  #renameFields(fields: ItfRecord, owner: string, event: EventContent): ItfRecord {
    let renamed: Record<string, ItfValue> | undefined;
    for (const name in fields) {
      const place = this.#places.get(owner)?.get(name) ?? this.#addPlace(owner, name, event);
      const value = fields[name];
      // Nothing is known about such a value, so it might meet an id.
      if (place?.valueClass === undefined) this.#failures += 1;
      if (place === undefined || place.idPlaces === "" || value === undefined) continue;
      renamed ??= { ...fields };
      renamed[name] = isAtom(value)
        ? this.#renameAtom(value, place.idClass)
        : replaceIn(value, place, this.#visitor);
    }
    return renamed ?? fields;
  }

  readonly #visitor: AtomVisitor = {
    replace: (atom, { valueClass }) => this.#renameAtom(atom, valueClass && this.#idClassOf(valueClass.root)),
    onComposite: (value, { valueClass }) => {
      if (valueClass !== undefined && !this.#isRenamable(value as ItfRecord, valueClass)) this.#failures += 1;
    },
  };

  #isRenamable(value: ItfRecord, { root, facts: { key } }: ValueClass): boolean {
    const elements = elementsOf(value);
    const idClass = this.#idClassOf(root);
    // TLC may equate a sequence of characters with a string.
    const isCharacter = (item: ItfValue): boolean => typeof item === "string" && item.length === 1;
    if (idClass !== undefined)
      return "low" in idClass && idClass.mappedTo === undefined && !elements.some(isCharacter);
    if (key === undefined || this.#idClassOf(key.root) === undefined) return true;
    // The keys of a sequence are not logged, so they cannot be renamed.
    const entries = listAt(value["#map"] ?? value["#at"] ?? value["#changed"]) ?? [];
    return elements.length === 0 && !hasDuplicateKey(entries as readonly (readonly [ItfValue, ItfValue])[]);
  }

  #renameAtom(atom: Atom, idClass: MonitoredClass | undefined): Atom {
    if (idClass === undefined) return atom;
    if ("entry" in idClass) return this.#convertAtom(atom, idClass);
    const { low, high, strings, mappedTo } = idClass;
    if (mappedTo === "string" || (mappedTo === undefined && typeof atom === "string")) {
      const text = atomText(atom);
      const isFixed = strings.includes(text) || (mappedTo === undefined && this.#isFixed(text));
      return isFixed ? text : stringPlaceholder(this.#slotOf(text));
    }
    if (typeof atom === "string" && strings.includes(atom)) return atom;
    const number = typeof atom === "number" ? atom : toNumber(atomText(atom));
    if (Number.isInteger(number) && low <= number && number <= high) return number;
    if (mappedTo === undefined && (hasFraction(atom) || this.#isFixed(atom))) return atom;
    const slot = this.#slotOf(
      mappedTo === undefined && Number.isSafeInteger(number) ? number : atomText(atom),
    );
    return number < 0 ? -numberPlaceholder(slot) : numberPlaceholder(slot);
  }

  /** Agrees with `mapValues` for every run in which no value fails. */
  #convertAtom(atom: Atom, { entry, strings, reading }: ConvertedClass): Atom {
    if (atom === 0 || atom === -1 || (typeof atom === "string" && strings.includes(atom))) return atom;
    const isTime = typeof atom === "string" && !isIntegerText(atom);
    // A pending obligation would show a time as a number.
    const readsTimes = isTime && reading === "quantity" && obligationsOf(this.#spec).obligations.length === 0;
    const time = readsTimes ? wholeMilliseconds(atom) : undefined;
    const converted = typeof atom !== "string" ? atom : isTime ? time : reading && toAtom(atom);
    if (converted !== undefined && !this.#hasTimes.has(entry)) this.#hasTimes.set(entry, isTime);
    if (converted === undefined || this.#hasTimes.get(entry) !== isTime) this.#failures += 1;
    return converted ?? atom;
  }

  /** TLC considers the empty string equal to the empty sequence. */
  #isFixed(atom: Atom): boolean {
    return atom === "" || (this.#constants.size > 0 && this.#constants.has(atomText(atom)));
  }

  #slotOf(id: number | string): number {
    const slot = this.#slots.indexOf(id);
    if (slot >= 0) return slot;
    return allocateSlot(this.#slots, typeof id === "string" ? detached(id) : id);
  }

  /** Repeats the analysis with the names of an event, because a definition or a predicate may inspect ids. */
  #addPlace(owner: string, name: string | undefined, event: EventContent): Place | undefined {
    this.#samples.push({ line: 0, event: { ...event, seq: 0 } });
    const before = this.#describeAll();
    this.#analyze();
    for (const [otherOwner, places] of this.#places)
      for (const otherName of places.keys()) places.set(otherName, this.#toPlace(otherOwner, otherName));
    if (before !== this.#describeAll()) this.version += 1;
    const places = this.#places.get(owner) ?? new Map<string, Place>();
    this.#places.set(owner, places);
    return name === undefined ? undefined : places.set(name, this.#toPlace(owner, name)).get(name);
  }

  /** Describes how the variables, and all that has been logged so far, are renamed. */
  #describeAll(): string {
    const variables = this.#spec.model.variables.map(({ name }) => this.#toPlace(STATE, name));
    const logged = [...this.#places.values()].flatMap((places) => [...places.values()]);
    return [...variables, ...logged].map(({ idPlaces }) => idPlaces).join("\n");
  }

  #toPlace(owner: string, name: string): Place {
    const valueClass =
      owner === STATE ? this.#plan?.classOfName(name) : this.#plan?.classOfArgument(owner, name);
    const idPlaces = describeIdPlaces(valueClass, this.#idClassOf).join();
    const idClass = valueClass && this.#idClassOf(valueClass.root);
    return { file: "", line: 0, place: "", valueClass, idPlaces, idClass };
  }

  #analyze(): void {
    const planned = planMappings({ file: "", header: this.#header, events: this.#samples }, this.#spec);
    if (!planned.ok) return;
    const plan = planned.value;
    const mappedConstants: (readonly [Atom, ValueClass])[] = [];
    const replace = (atom: Atom, { valueClass }: Site): Atom => {
      this.#constants.add(atomText(atom));
      if (valueClass && plan.mappings.has(valueClass.root)) mappedConstants.push([atom, valueClass.root]);
      return atom;
    };
    // The keys of a sequence are not logged, so they cannot be fixed like the other atoms.
    const indexClasses = new Set<ValueClass | undefined>();
    const onComposite = (value: ItfValue, { valueClass }: Site): void => {
      if (elementsOf(value as ItfRecord).length > 0) indexClasses.add(valueClass?.facts.key?.root);
    };
    for (const [name, value] of Object.entries(this.#header.constants ?? {})) {
      const site = { file: "", line: 1, place: name, valueClass: plan.classOfName(name) };
      replaceIn(value, site, { replace, onComposite });
    }
    // The analysis does not know everywhere whether TLC applies an override such as `Op <- [Module]Other`.
    const mayRename =
      this.#spec.cfg.constants.every(({ module }) => module === null) &&
      ![...this.#constants].some(resemblesPlaceholder);
    const classify = memoizeByIdentity((root: ValueClass) => {
      const idClass = mayRename && !indexClasses.has(root) ? asIdClass(root, plan, this.#spec) : undefined;
      if (idClass !== undefined && !idClass.strings.some(resemblesPlaceholder)) return idClass;
      return asConvertedClass(root, plan, this.#spec) ?? null;
    });
    this.#plan = plan;
    this.#idClassOf = (root) => classify(root) ?? undefined;
    // The constants reach TLC as they are logged.
    const failures = this.#failures;
    this.#hasMappedConstant ||= mappedConstants.some(([atom, root]) => {
      const converted = classify(root);
      return (
        converted === null ||
        !("entry" in converted) ||
        this.#convertAtom(atom, converted) !== atom ||
        this.#failures > failures
      );
    });
  }
}

const listAt = (item: ItfValue | undefined): readonly ItfValue[] | undefined =>
  typeof item === "object" && isList(item) ? item : undefined;

/** Returns the logged elements of a sequence, and none for any other value. */
const elementsOf = (value: ItfRecord): readonly ItfValue[] =>
  listAt(value) ?? listAt(value["#tup"] ?? value["#appended"]) ?? [];

/** Any other text is an id that counts as positive, unless it is a negative fraction. */
const toNumber = (text: string): number => {
  if (DECIMAL.test(text)) return Number(text);
  return /^-[\d.]+$/.test(text) ? -Infinity : Infinity;
};
