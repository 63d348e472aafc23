package io.muster.service.workflow.internal.throttle;

import java.util.Arrays;
import java.util.Set;

/**
 * What a thread does with a database at one moment. The application's code borrows connections without Muster, so the
 * thread's stack is the only evidence.
 */
enum DatabaseUse {
    /** It waits for a pool to lend it a connection. */
    AWAITS_POOL,
    /** It is in a call of a JDBC driver. */
    IN_CALL,
    /** It waits for something else. */
    BLOCKED_ELSEWHERE,
    /** It computes, so it may be about to borrow a connection. */
    COMPUTES;

    private static final Set<String> STATEMENT_CALLS = Set.of(
            "execute", "executeQuery", "executeUpdate", "executeBatch", "executeLargeUpdate", "executeLargeBatch");

    /** Samples a thread. */
    static DatabaseUse of(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        Thread.State state = thread.getState();
        boolean parked = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
        if (Arrays.stream(stack).anyMatch(DatabaseUse::borrows)) {
            // A thread that opens or validates a connection waits for a socket, not for the pool.
            boolean inSocket =
                    Arrays.stream(stack).anyMatch(frame -> frame.getClassName().startsWith("sun.nio.ch."));
            return parked && !inSocket ? AWAITS_POOL : IN_CALL;
        }
        return Arrays.stream(stack).anyMatch(DatabaseUse::isDriverCall)
                ? IN_CALL
                : parked ? BLOCKED_ELSEWHERE : COMPUTES;
    }

    static boolean borrows(StackTraceElement frame) {
        return frame.getMethodName().equals("getConnection");
    }

    private static boolean isDriverCall(StackTraceElement frame) {
        return (STATEMENT_CALLS.contains(frame.getMethodName())
                        && frame.getClassName().contains("Statement"))
                || (frame.getMethodName().equals("commit")
                        && frame.getClassName().contains("Connection"));
    }
}
