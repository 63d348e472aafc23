package io.muster.apply;

/** A command handler that records how far its log time is ahead of the time of day. */
public interface LeadingHandler {
    /** Returns that lead in milliseconds. It is replicated state. */
    long clockLead();
}
