// A message that has the words of a pattern in logEntry.ts, but does not match it, is reworded or damaged. It may be a
// step, so it must not be skipped.

/** The words of each message that is used. The lookarounds exclude similar messages that need no step. */
const WORDS: readonly RegExp[] = [
  /ElectorStateChangeCb/,
  /^Elector Configuration/,
  /pre-election scouting (?:request|support)|scouting responses from all|didn't get scouting support/,
  /^Elector\S* received (?:SCOUTING_REQUEST|ELECTION_PROPOSAL|ELECTION_RESPONSE|NODE_UNAVAILABLE) from/,
  /#ELECTOR_(?:HEARTBEAT|ELECTION)_RESPONSE .*Giving up/,
  /^Elector\S* (?:achieved quorum|couldn't achieve quorum|lost quorum)/,
  /received LEADER_HEARTBEAT .*(?:newer|equal or higher|stale|same) term/,
  /#ELECTOR_LEADERSHIP_CESSION .*received LEADERSHIP_CESSION with/,
  /received node state change notification/,
  /^Received command .*STATE ELECTOR SET(?:_ALL)? quorum/,
  /^Cluster FSM on Event/,
  /: Received (?:failed )?(?:follower (?:LSN|cluster state)|registration) (?:request|response)(?! from 0x)/,
  /^Unable to send request .* clusterStateFSMMessage /,
  /Latest LSN fetched/,
  /Rolling over from log (?!with logId \[0+\])/,
  /Failed to apply record/,
  /Applying cluster message/,
  /Ignoring (?:cluster state record|e_\w+ record)/,
  /^Sent ack/,
  /^#CLUSTER_SEND_FAILURE Failed to send ack/,
  /received node status advisory from .*new status|onSelfNodeStatus: self node status/,
  /(?<!_TEMP)\]: Setting (?:primary of Partition(?!.* to \[\*\* NULL)|status of primary)/,
  /^Broadcasted (?:commit message|message(?! to all))/,
  /Committed advisory/,
  /^Creating new cluster (?!proxy)/,
  /^#(?:EXIT|SHUTDOWN) .* with error/,
  /^Assertion failed/,
  /^ALARM \[(?!PLUGIN_MISSING|RECOVERY\])/,
];

const ANY_WORDS = new RegExp(WORDS.map(({ source }) => source).join("|"), "i");

export const hasUsedWords = (message: string): boolean => ANY_WORDS.test(message);
