// The English words that may deny a step. The lists cannot be complete, so they only refuse a record or shape a proposal.

const FAILURES =
  "reject(?:ed|ion)?|den(?:y|ied|ial)|refus(?:ed|al)|fail(?:ed|ure)?|abort(?:ed)?|cancell?(?:ed)?|ignored|dropped|skipped|timeout|error|exception|invalid|stale|lost";

/** The words that change the meaning of the word after them, as in `pre-vote`. */
const PREFIXES = `pre|post|non?|not|un|de|dis|mis|ex|anti|semi|half|pseudo|dry|duplicate|${FAILURES}`;

const FAILURE = new RegExp(`^(?:${FAILURES})$`, "i");
const QUALIFIER = new RegExp(`^(?:${PREFIXES})$`, "i");

const wordsIn = (name: string): readonly string[] => name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? [];

/** Returns whether a name such as `vote_rejected` ends with a failure. */
const endsWithFailure = (name: string): boolean => FAILURE.test(wordsIn(name).at(-1) ?? "");

/** Returns whether a word denies a step, as in `not voted` and `vote from  rejected`. */
export const isDenial = (word: string): boolean => /^(?:not?|never)$/i.test(word) || FAILURE.test(word);

/** Returns whether a name such as `PreVote` or `VoteFailure` may say what happened, and not who logged it. */
export const mayBeOutcome = (name: string): boolean =>
  QUALIFIER.test(wordsIn(name)[0] ?? "") || endsWithFailure(name) || /ed$/i.test(name);

const RESULT_WORD =
  /^(?:ok|success|err(?:no|msg|ors)?|thrown|throwable|exc|stack(?:trace)?|status|result|outcome)$/i;

/** Returns whether a field such as `errorMessage` may say that a step failed. `@x` is Serilog's, and `timeout` a duration. */
export const isOutcomeField = (key: string): boolean =>
  key === "@x" ||
  wordsIn(key).some((word) => RESULT_WORD.test(word) || (FAILURE.test(word) && !/^timeout$/i.test(word)));

/** Returns whether a value may say that a step failed, as in `granted: 0` and `note: "vote_rejected"`. */
export const isOutcomeValue = (key: string, value: unknown): boolean => {
  if (value === 0 || value === "0") return key.endsWith("ed");
  if (typeof value !== "string" || LEVEL_KEY.test(key)) return typeof value === "boolean";
  return (
    /^(?:true|false|no?|nok|nack)$/i.test(value) || (/^[\w.-]{1,50}$/.test(value) && endsWithFailure(value))
  );
};

/** The level `error` says nothing about a step. */
const LEVEL_KEY = /^(?:@l|lvl|severity|(?:log[._]?)?level(?:name)?)$/i;
