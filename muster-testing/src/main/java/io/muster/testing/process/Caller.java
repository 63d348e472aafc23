package io.muster.testing.process;

import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * One client of a {@link Run}. It sends requests to a fixed node, or to any node that responds, and counts every
 * response.
 */
public final class Caller {
    /**
     * How long a client waits after its first failed request. Further failures double the wait, up to four times this
     * value. Rapid retries would slow down recovering nodes.
     */
    private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private static final Duration LAST_TIMEOUT = Timeouts.minutes(1);

    private final int number;
    private final List<NodeProcess> nodes;
    private final boolean follows;
    private final Duration timeout;
    private final Progress progress;
    private final RandomGenerator random;
    private int at;
    private int failures;
    private long served;

    Caller(int number, List<NodeProcess> nodes, int home, boolean follows, Duration timeout, Progress progress) {
        this.number = number;
        this.nodes = nodes;
        this.follows = follows;
        this.timeout = timeout;
        this.progress = progress;
        this.random = new java.util.SplittableRandom(number);
        this.at = home;
    }

    /**
     * Returns the number of this caller.
     *
     * @return 0 for the first caller, and so on
     */
    public int number() {
        return number;
    }

    /**
     * Returns the number of this client's requests that got a 2xx response. A test fails if a workload has no such
     * request. If 4xx responses were counted, a workload with a mistyped URL would pass.
     */
    long served() {
        return served;
    }

    /**
     * Returns this caller's own random generator.
     *
     * @return a generator
     */
    public RandomGenerator random() {
        return random;
    }

    /**
     * Sends a write request to this client's current node, without retrying on failure.
     *
     * @param request a function that sends the request through the given HTTP client
     * @return the response; a 2xx response is counted as an acknowledged write
     */
    public Answer write(Function<NodeClient, Answer> request) {
        Answer answer = read(request);
        if (answer.ok()) {
            progress.acknowledged();
        }
        return answer;
    }

    /**
     * Sends a read request to this client's current node, without retrying on failure.
     *
     * @param request a function that sends the request through the given HTTP client
     * @return the response
     */
    public Answer read(Function<NodeClient, Answer> request) {
        NodeProcess node = nodes.get(at);
        Answer answer = request.apply(node.http().within(timeout));
        progress.answered(node, answer);
        served += answer.ok() ? 1 : 0;
        if (answer.verdict() == Verdict.OK || answer.verdict() == Verdict.DECLINED) {
            failures = 0;
            return answer;
        }
        LockSupport.parkNanos(PAUSE_NANOS << Math.min(2, failures++));
        if (follows) {
            moveOn();
        }
        return answer;
    }

    /**
     * Sends a read request to a node other than the one that this client normally uses, without retrying on failure.
     *
     * @param request a function that sends the request through the given HTTP client
     * @return the response
     */
    public Answer readElsewhere(Function<NodeClient, Answer> request) {
        int home = at;
        moveOn();
        Answer answer = read(request);
        at = home;
        return answer;
    }

    /**
     * Sends a write, and retries it on the next node for as long as it fails without effect or has an unknown outcome.
     * Use this only for requests that are safe to repeat, such as those with an idempotency key.
     *
     * @param request the request to repeat
     * @return the first response that is a success, a rejection by the application, or unexpected
     * @throws AssertionError if no such response arrives within a minute after the load has ended
     */
    public Answer insist(Function<NodeClient, Answer> request) {
        long deadline = Long.MAX_VALUE;
        int home = at;
        while (true) {
            Answer answer = write(request);
            switch (answer.verdict()) {
                case OK, DECLINED, UNEXPECTED -> {
                    at = follows ? at : home;
                    return answer;
                }
                case DEFINITE, UNKNOWN -> {
                    if (!follows) {
                        moveOn();
                    }
                }
            }
            if (deadline == Long.MAX_VALUE && !progress.running()) {
                deadline = System.nanoTime() + LAST_TIMEOUT.toNanos();
            }
            if (deadline != Long.MAX_VALUE && System.nanoTime() - deadline > 0) {
                throw new AssertionError("the outcome of a write is still unknown " + LAST_TIMEOUT
                        + " after the run; the last answer was: " + answer);
            }
        }
    }

    private void moveOn() {
        at = (at + 1) % nodes.size();
    }
}
