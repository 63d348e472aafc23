package io.muster.service.internal.budgets;

import java.time.Duration;
import java.util.List;

/**
 * A size limit on content that expires, such as idempotency keys, and how much of it is used.
 *
 * @param name what is limited
 * @param remedy what an operator can do before the limit is reached
 * @param limit the size at which work is refused
 * @param parts the content, grouped by how long it is kept
 */
public record Budget(String name, String remedy, long limit, List<Part> parts) {
    /**
     * Content with one lifetime.
     *
     * @param name a name that is unique in the budget
     * @param used its size
     * @param lifetime how long each item is kept
     * @param ceiling the size at which new items displace old ones
     */
    public record Part(String name, long used, Duration lifetime, long ceiling) {
        /** Creates a part in which nothing is displaced. */
        public Part(String name, long used, Duration lifetime) {
            this(name, used, lifetime, Long.MAX_VALUE);
        }
    }

    long used() {
        return parts.stream().mapToLong(Part::used).sum();
    }
}
