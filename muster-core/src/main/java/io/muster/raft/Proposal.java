package io.muster.raft;

/**
 * A request to append one entry.
 *
 * @param token an id chosen by the caller, which {@link Effect.Accepted} or {@link Effect.RefuseProposal} echoes
 * @param kind {@link EntryKind#COMMAND} or {@link EntryKind#SESSION}
 * @param payload bytes of the entry
 */
public record Proposal(long token, EntryKind kind, Payload payload) {}
