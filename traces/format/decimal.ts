/** An exact number: `digits` times ten to the power of `exponent`. `digits` has no trailing zeros. */
export interface Decimal {
  readonly digits: bigint;
  readonly exponent: number;
}

/** The lengths are limited, so that no input causes a computation with huge numbers. */
const NUMERAL = /^(-?\d{1,400})(?:\.(\d{1,400}))?(?:[eE]([+-]?0*\d{1,3}))?$/;

/** Parses a number in JSON's syntax. Returns undefined for any other text. */
export const parseDecimal = (text: string): Decimal | undefined => {
  const [, whole, fraction = "", exponent = "0"] = NUMERAL.exec(text) ?? [];
  return whole === undefined
    ? undefined
    : decimal(BigInt(whole + fraction), Number(exponent) - fraction.length);
};

export const decimal = (digits: bigint, exponent = 0): Decimal => {
  if (digits === 0n) return { digits, exponent: 0 };
  return digits % 10n === 0n ? decimal(digits / 10n, exponent + 1) : { digits, exponent };
};

/** Formats a number without an exponent. Equal numbers have equal texts. */
export const formatDecimal = ({ digits, exponent }: Decimal): string => {
  if (exponent >= 0) return `${digits}${"0".repeat(exponent)}`;
  const text = String(digits < 0n ? -digits : digits).padStart(1 - exponent, "0");
  return `${digits < 0n ? "-" : ""}${text.slice(0, exponent)}.${text.slice(exponent)}`;
};

/** Scales two numbers by the same power of ten, so that both are integers. */
const align = (left: Decimal, right: Decimal): readonly [bigint, bigint] => {
  const factor = 10n ** BigInt(Math.abs(left.exponent - right.exponent));
  return left.exponent > right.exponent
    ? [left.digits * factor, right.digits]
    : [left.digits, right.digits * factor];
};

export const compareDecimals = (left: Decimal, right: Decimal): number => {
  const [first, second] = align(left, right);
  return first < second ? -1 : first > second ? 1 : 0;
};

/** Divides by a positive number, and rounds down. */
export const divideDecimals = (
  dividend: Decimal,
  divisor: Decimal,
): { readonly quotient: bigint; readonly isExact: boolean } => {
  const [top, bottom] = align(dividend, divisor);
  return { quotient: top / bottom - (top % bottom < 0n ? 1n : 0n), isExact: top % bottom === 0n };
};
