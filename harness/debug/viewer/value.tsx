import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import {
  childrenByPath,
  canonicalText,
  type LeafDifference,
  type TlaValue,
} from "../../spec/values/value.ts";
import type { Verdict } from "../../common/verdict.ts";
import type { PageEntry } from "../../report/html/pageData.ts";
import type { SummaryRow } from "../../report/summary/summaryTable.ts";
import type { Printer } from "../../common/notation.ts";
import { sortLeaves, sortNumerically, sortValueText } from "../../common/numericOrder.ts";
import { displayWith } from "../../report/display.ts";

/** The maximum length of a value shown on one line. Longer values are shown as a list of their parts. */
const MAX_INLINE_LENGTH = 70;

/** The number of characters of a text, and of parts of a value, that are shown initially. */
const INITIAL_CHARACTERS = 400;
const INITIAL_PARTS = 50;

/** Shows a TLA+ value. A long value is shown as a nested list. */
const Value = ({ value }: { readonly value: TlaValue }) => {
  const parts = listParts(value);
  if (parts.length === 0 || isShort(value)) return <Text text={showValue(value)} />;
  const sorted = sortNumerically(parts, ([name, part]) => name || showValue(part));
  return (
    <LongList class="parts" items={sorted} initialCount={INITIAL_PARTS}>
      {([name, part], index) => (
        <li key={index}>
          {name === "" ? null : <span class="key">{name} </span>}
          <Value value={part} />
        </li>
      )}
    </LongList>
  );
};

const showValue = (value: TlaValue): string => sortValueText(canonicalText(value));

interface VariableValueProps {
  readonly name: string;
  readonly value: TlaValue;
  readonly printer: Printer | undefined;
}

/** Shows the value of a variable, in the notation of the spec. */
export const VariableValue = ({ name, value, printer }: VariableValueProps) =>
  printer ? <Text text={printer.value(showValue(value), { path: name })} /> : <Value value={value} />;

interface LongListProps<Item> {
  readonly class: string;
  readonly items: readonly Item[];
  /** The number of items shown initially. */
  readonly initialCount: number;
  readonly children: (item: Item, index: number) => ComponentChildren;
}

/** A list with a button that reveals more items. */
export const LongList = <Item,>({ class: className, items, initialCount, children }: LongListProps<Item>) => {
  const [visibleCount, setVisibleCount] = useState(initialCount);
  return (
    <ul class={className}>
      {items.slice(0, visibleCount).map(children)}
      {items.length > visibleCount && (
        <li>
          <button type="button" onClick={() => setVisibleCount(visibleCount * 10)}>
            {items.length - visibleCount} more
          </button>
        </li>
      )}
    </ul>
  );
};

/** Shows a possibly very long text, with a button that reveals more. */
export const Text = ({ text }: { readonly text: string }) => {
  const [limit, setLimit] = useState(INITIAL_CHARACTERS);
  return (
    <code>
      {text.slice(0, limit)}
      {text.length > limit && (
        <button type="button" onClick={() => setLimit(limit * 10)}>
          … {text.length} characters
        </button>
      )}
    </code>
  );
};

/** Returns the named parts of a value. The elements of a set have empty names. */
const listParts = (value: TlaValue): readonly (readonly [name: string, part: TlaValue])[] =>
  value.kind === "set" ? value.elements.map((element) => ["", element]) : [...(childrenByPath(value) ?? [])];

/** Returns whether a value fits on one line, without formatting a value that may be megabytes long. */
const isShort = (value: TlaValue): boolean => {
  let budget = MAX_INLINE_LENGTH / 2;
  const fitsBudget = (child: TlaValue): boolean => {
    budget -= child.kind === "string" ? 1 + child.value.length / 2 : 1;
    return budget > 0 && listParts(child).every(([, part]) => fitsBudget(part));
  };
  return fitsBudget(value) && canonicalText(value).length <= MAX_INLINE_LENGTH;
};

/** A leaf that differs between two states. */
export interface ChangedLeaf extends LeafDifference {
  /** The complete value, if the variable was not known before. */
  readonly value?: TlaValue;
}

interface ChangeTableProps {
  readonly changes: readonly ChangedLeaf[];
  readonly printer: Printer | undefined;
}

export const ChangeTable = ({ changes, printer }: ChangeTableProps) => (
  <table class="changes">
    <tbody>
      {sortLeaves(changes).map(({ value, ...leaf }) => (
        <tr key={leaf.path}>
          <th scope="row">{printer?.path(leaf) ?? leaf.path}</th>
          <td>
            {value === undefined ? (
              <Change leaf={displayWith(leaf, printer)} />
            ) : (
              <VariableValue name={leaf.path} value={value} printer={printer} />
            )}
          </td>
        </tr>
      ))}
    </tbody>
  </table>
);

/** Shows a changed leaf. Sets are unordered, so only their added and removed elements are shown. */
const Change = ({ leaf: { expected, logged, sets } }: { readonly leaf: LeafDifference }) =>
  sets === undefined ? (
    <>
      <MarkedText as="del" text={dashIfAbsent(expected)} /> →{" "}
      <MarkedText as="ins" text={dashIfAbsent(logged)} />
    </>
  ) : (
    <>
      {sets.missing.map((element) => (
        <div key={element}>
          − <MarkedText as="del" text={element} />
        </div>
      ))}
      {sets.surplus.map((element) => (
        <div key={element}>
          + <MarkedText as="ins" text={element} />
        </div>
      ))}
    </>
  );

/** Replaces the marker for a part that only one of the two values has with a dash. */
const dashIfAbsent = (text: string): string => (text === "absent" ? "–" : text);

const MarkedText = ({ as: Mark, text }: { readonly as: "del" | "ins"; readonly text: string }) => (
  <Mark>
    <Text text={text} />
  </Mark>
);

/** Only a verdict has a colour. */
export const Badge = ({
  verdict,
}: {
  readonly verdict: SummaryRow["result"] | ReturnType<typeof resultOf> | null;
}) => <span class={`badge ${verdict?.replace(" ", "-") ?? "unknown"}`}>{verdict ?? "no verdict"}</span>;

export const resultOf = ({ verdict, isExpectedViolation }: PageEntry): Verdict | "expected violation" =>
  isExpectedViolation === true ? "expected violation" : verdict;

/** A button that copies a text to the clipboard. */
export const CopyButton = ({ text, label }: { readonly text: () => string; readonly label: string }) => {
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await writeToClipboard(text());
    setCopied(true);
    setTimeout(() => setCopied(false), 1500);
  };
  return (
    <button type="button" onClick={() => void copy()}>
      {isCopied ? "Copied" : label}
    </button>
  );
};

/**
 * Writes to the clipboard. Browsers allow the Clipboard API only for some local files, so there is a
 * fallback.
 */
const writeToClipboard = async (text: string): Promise<void> => {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const area = document.createElement("textarea");
    area.value = text;
    document.body.append(area);
    area.select();
    // oxlint-disable-next-line typescript/no-deprecated -- there is no other way without the clipboard
    document.execCommand("copy");
    area.remove();
  }
};
