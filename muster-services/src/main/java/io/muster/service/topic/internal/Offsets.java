package io.muster.service.topic.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Translates between the positions of a topic's messages and their offsets. Positions are consecutive, and all stored
 * state uses them. Offsets are what callers see. They equal the positions until a recovery, and jump at each recovery
 * so that no offset of a lost message is used again.
 *
 * @param jumps by ascending position
 */
record Offsets(List<Jump> jumps) {
    static final Offsets NONE = new Offsets(List.of());

    /** The number of jumps above which the jumps before the topic's oldest message are dropped. */
    private static final int KEPT = 64;

    /** From {@code position} on, offsets count up from {@code offset}. */
    record Jump(long position, long offset) {}

    long offset(long position) {
        long offset = position;
        for (Jump jump : jumps) {
            offset = jump.position <= position ? jump.offset + (position - jump.position) : offset;
        }
        return offset;
    }

    /** Returns the position of the first message whose offset is not below the given one. */
    long position(long offset) {
        long position = offset;
        for (Jump jump : jumps) {
            position =
                    jump.offset <= offset ? jump.position + (offset - jump.offset) : Math.min(position, jump.position);
        }
        return position;
    }

    /** Returns offsets in which the message at {@code next} has at least the offset {@code floor}. */
    Offsets from(long first, long next, long floor) {
        List<Jump> all = new ArrayList<>(jumps);
        all.removeIf(jump -> jump.position == next);
        all.add(new Jump(next, Math.max(floor, offset(next))));
        while (all.size() > KEPT && all.get(1).position <= first) {
            all.removeFirst();
        }
        return new Offsets(List.copyOf(all));
    }
}
