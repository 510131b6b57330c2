// The words that a shape may show. Any other word counts as a value, so a missing word only makes a shape less readable.
// Do not add words that serve as passwords, such as "secret", "admin", "root", "test" or "postgres".

const wordsIn = (text: string): readonly string[] => text.trim().split(/\s+/);

/** These also stay where a value is expected, because they tell a step from its denial. */
const OUTCOMES: ReadonlySet<string> = new Set(
  wordsIn(`ok yes no not never none null nil true false good bad stale fresh valid invalid success successful fail
  failure err error timeout up down on off in out to from by for of at is was has won lost done busy idle full empty
  late dead alive active inactive ready duplicate conflict unknown missing can't cannot`),
);

const VERBS: ReadonlySet<string> = new Set(
  wordsIn(`abandon abort accept access ack acknowledge acquire activate add adjust admit advance alert allocate allow
  announce answer append apply approve archive arrive ask assert assign attach attempt authenticate authorize await
  back balance ban begin bind block book boot bootstrap borrow break broadcast buffer build bump buy cache call campaign
  cancel catch change charge check checkpoint choose claim clean clear close collect come commit compact compare compile
  complete compress compute configure confirm connect consume contain continue convert copy corrupt count crash create
  credit debit decide decline decode decrease decrement defer delay delete deliver demote deny depart deploy deposit
  deprecate dequeue destroy detach detect dial die disable discard discover dispatch download drain drop dump elect
  emit enable encode end enqueue enter establish evict exceed exchange execute exhaust exist exit expect expire export
  extend fail fence fetch fill filter find finish fire flush follow force forget forward free freeze generate get give go
  grant grow halt handle hand hit hold ignore import increase increment index initialize initiate insert install
  interrupt invalidate invoke issue join keep kill launch lead learn lease leave lend limit list listen load lock log look
  lose make map mark match merge migrate miss modify monitor mount move need notify observe obtain offer open operate
  order overflow own pack park parse pass pause pay pend perform persist pick ping place plan poll pop post preempt
  prepare probe proceed process produce promise promote propose prune publish pull purge push put query queue quit raise
  reach read reap receive reclaim record recover redirect reduce refresh refund refuse register reject release remain
  remove rename renew repair repeat replace replay replicate reply report request require reserve reset resign resolve respond
  restore resume retain retire retry return revert revoke roll rotate route run sample save scale scan schedule seal
  see seek select sell send serve set settle share ship shut sign signal skip sleep snapshot spawn split stall start
  steal step stop store stream submit subscribe succeed supersede support suspect suspend swap switch sync synchronize take
  terminate throttle throw tick time track transfer transition trigger trim truncate try turn update upgrade upload use
  validate verify veto view vote wait wake warm warn watch win withdraw work write yield become`),
);

const OTHER_WORDS: ReadonlySet<string> = new Set(
  wordsIn(`a about above after again against ago all already also an and another any are as away be because been before
  behind being below between both but can could did do does due during each else every had have here how if into it its
  itself just last least less may me more most much must my new next nobody nor nothing now old one only onto or other
  our over own per same self should since so some soon still than that the their them then there this through too under
  until upon us via we were what when where which while who why will with within without would yet don't doesn't didn't
  isn't wasn't won't couldn't
  became began begun bought broken built came caught chose chosen found frozen gave given gone got held kept left lent
  made paid ran seen sent sold stole stolen taken took went woke written wrote
  available clean cold complete current different early fast final first global healthy high higher initial internal
  large latest live local long low lower main max min normal offline online partial possible previous primary private
  public remote safe second short slow small stable temporary total unable wrong
  trace debug info notice warning critical fatal severe
  account action address agent amount api app application argument attribute auth authentication authorization bearer backend backoff backup ballot bank
  banner batch body broker bucket byte candidate capacity card cart certificate channel chunk class cleanup client clock
  cluster code command compaction component config configuration connection consumer container content context controller
  coordinator cpu credential cursor customer cycle data database day db deadline delivery depth device directory disk
  document driver duration election endpoint engine entry environment epoch event exception expiry field file flag follower
  frame function gap garbage gateway gc generation gossip group handler handshake header health heap heartbeat history
  holder hook host hour http id init input instance interval item job journal key kind label lag latency leader leadership
  learner ledger length level line link listener logger login logout loop mail majority manager member membership memory
  message metadata method metric millisecond minute mode module ms msg name network node noise note number object offset
  op operation option output owner packet page parent participant partition password path payload payment peer phase pid
  pipeline plugin pod point policy pool port position pre priority producer progress proposal protocol proxy queue quorum
  quota raft range rate reader reason recovery region replica replication resource response result role rollback round row
  rpc rule scheduler schema segment sequence server service session setting setup shard shutdown size slot socket source
  span stack stage standby startup stat state statistics status stderr stdout stock storage subscriber subscription summary
  system table target task tcp tenant term thread threshold ticket timer timestamp tls token topic traceback transaction
  transport ts tx txn type unit uptime url usage user value version volume voter wal window worker writer zone`),
);

/** Returns the possible base forms of a word such as `stopped`, `retries` or `releasing`. */
const baseForms = (word: string, endings: RegExp): readonly string[] => {
  const stem = word.replace(endings, "");
  if (stem === word) return [];
  return [stem, `${stem}e`, stem.replace(/i$/, "y"), stem.replace(/(.)\1$/, "$1")];
};

const withoutPrefix = (word: string): readonly string[] => [
  word,
  word.replace(/^(?:un|re|pre|dis|de)(?=...)/, ""),
];

/** Returns whether a lowercase word may say what happened, as `rejected` and `stale` do. */
export const isOutcomeWord = (word: string): boolean =>
  OUTCOMES.has(word) ||
  withoutPrefix(word).some((form) => baseForms(form, /(?:ed|ing)$/).some((base) => VERBS.has(base)));

/** Returns whether a lowercase word is a part of the ordinary vocabulary of logs. */
export const isCommonWord = (word: string): boolean =>
  isOutcomeWord(word) ||
  withoutPrefix(word).some((form) =>
    [form, ...baseForms(form, /(?:e?s|ly)$/)].some(
      (base) => VERBS.has(base) || OTHER_WORDS.has(base) || OUTCOMES.has(base),
    ),
  );
