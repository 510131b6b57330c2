package conformance.internals;

import static java.math.BigInteger.ONE;
import static java.math.BigInteger.ZERO;

import java.math.BigInteger;
import java.util.List;
import java.util.Random;

/** Draws integers from a range, and favours those at which implementations tend to fail. */
final class RandomIntegers {

  /** The widths of common integer types, signed and unsigned, and of the significand of a float and a double. */
  private static final int[] WIDTHS = { 7, 8, 15, 16, 24, 31, 32, 53, 63, 64, 127, 128, 255, 256 };
  /** A missing bound is replaced by one that exceeds every number in the state by 2 to this power. */
  private static final int UNBOUNDED_BITS = 260;
  /** Each behaviour prefers numbers up to one of these sizes. Otherwise the largest numbers would hide all others. */
  private static final int[] PREFERRED_BITS = { 8, 34, 66, 130, Integer.MAX_VALUE, Integer.MAX_VALUE };
  private static final int ATTEMPTS = 20;

  final Random random;
  private final int preferredBits;
  private final List<BigInteger> inState, inSpec;

  RandomIntegers(Random random, long behaviourSeed, List<BigInteger> inState, List<BigInteger> inSpec) {
    this.random = random;
    this.inState = inState;
    this.inSpec = inSpec;
    preferredBits = PREFERRED_BITS[Math.floorMod(behaviourSeed, PREFERRED_BITS.length)];
  }

  /** A missing bound is null. The range must not be empty. */
  BigInteger between(BigInteger lowOrNull, BigInteger highOrNull) {
    // A guard such as t > now must remain satisfiable.
    BigInteger far = inState
      .stream()
      .map(BigInteger::abs)
      .reduce(ZERO, BigInteger::max)
      .add(ONE.shiftLeft(UNBOUNDED_BITS));
    BigInteger low = lowOrNull != null ? lowOrNull : (highOrNull == null ? ZERO : highOrNull.min(ZERO)).subtract(far);
    BigInteger high = highOrNull != null ? highOrNull : low.max(ZERO).add(far);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      BigInteger number = candidate(low, high);
      if (low.signum() < 0 && random.nextInt(3) == 0) number = number.negate();
      boolean isPreferred =
        number.bitLength() <= preferredBits || attempt >= ATTEMPTS / 4 || inState.contains(number.subtract(ONE));
      if (isPreferred && low.compareTo(number) <= 0 && number.compareTo(high) <= 0) return number;
    }
    return uniform(low, high);
  }

  private BigInteger candidate(BigInteger low, BigInteger high) {
    switch (random.nextInt(10)) {
      case 0:
        return near(random.nextBoolean() ? low : high);
      case 1:
        return BigInteger.valueOf(random.nextInt(random.nextBoolean() ? 2 : 10));
      case 2:
        return near(powerOfTwo());
      case 3:
      case 4:
        return near(oneOf(inState));
      case 5:
        return near(oneOf(inSpec));
      case 6:
        return near(
          random.nextBoolean() ? oneOf(inState).add(oneOf(inState)) : oneOf(inState).subtract(oneOf(inState))
        );
      case 7:
        // Adding this number to one in the state just reaches a limit.
        return near(List.of(high, powerOfTwo(), oneOf(inSpec)).get(random.nextInt(3)).subtract(oneOf(inState)));
      case 8:
        return new BigInteger(1 + random.nextInt(1 + Math.max(low.bitLength(), high.bitLength())), random);
      default:
        return uniform(low, high);
    }
  }

  private BigInteger near(BigInteger number) {
    return random.nextBoolean() ? number : number.add(BigInteger.valueOf(random.nextBoolean() ? 1 : -1));
  }

  private BigInteger powerOfTwo() {
    return ONE.shiftLeft(WIDTHS[random.nextInt(WIDTHS.length)]);
  }

  private BigInteger oneOf(List<BigInteger> numbers) {
    return numbers.isEmpty() ? ZERO : numbers.get(random.nextInt(numbers.size()));
  }

  private BigInteger uniform(BigInteger low, BigInteger high) {
    BigInteger size = high.subtract(low).add(ONE);
    return low.add(new BigInteger(size.bitLength() + 8, random).mod(size));
  }
}
