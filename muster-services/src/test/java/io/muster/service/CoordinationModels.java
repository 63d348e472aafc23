package io.muster.service;

import io.muster.testing.linear.Action;
import io.muster.testing.linear.Model;
import java.util.ArrayList;
import java.util.List;

/** The sequential specifications of the queue, the counts of a map, the latch and the read-write lock. */
final class CoordinationModels {
    private CoordinationModels() {}

    record Element(String value, int attempts, boolean taken) {
        String delivery() {
            return value + ":" + attempts;
        }
    }

    static final class QueueModel implements Model<List<Element>> {
        @Override
        public List<Element> initial() {
            return List.of();
        }

        @Override
        public Step<List<Element>> step(List<Element> state, Action action) {
            List<Element> next = new ArrayList<>(state);
            String answer = switch (action.verb()) {
                case "add" ->
                    String.valueOf(next.add(new Element(action.arguments().getFirst(), 0, false)));
                case "size" -> String.valueOf(next.size());
                case "take" -> take(next);
                default -> String.valueOf(settle(next, action));
            };
            return new Step<>(next, answer);
        }

        private static String take(List<Element> queue) {
            for (int i = 0; i < queue.size(); i++) {
                Element element = queue.get(i);
                if (!element.taken()) {
                    queue.set(i, new Element(element.value(), element.attempts() + 1, true));
                    return queue.get(i).delivery();
                }
            }
            return "none";
        }

        private static boolean settle(List<Element> queue, Action action) {
            for (int i = 0; i < queue.size(); i++) {
                Element element = queue.get(i);
                if (element.taken()
                        && element.delivery().equals(action.arguments().getFirst())) {
                    queue.remove(i);
                    if (action.verb().equals("release")) {
                        queue.add(i, new Element(element.value(), element.attempts(), false));
                    }
                    return true;
                }
            }
            return false;
        }
    }

    /** The count of one key, where a load stores 0. */
    static final class CacheModel implements Model<Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Step<Long> step(Long count, Action action) {
            long next = action.verb().equals("add") ? count + 1 : count;
            return new Step<>(next, Long.toString(next));
        }
    }

    /** The state is the count, or -1 without one. */
    static final class LatchModel implements Model<Integer> {
        static final int COUNT = 3;

        @Override
        public Integer initial() {
            return -1;
        }

        @Override
        public Step<Integer> step(Integer count, Action action) {
            int lower = count > 0 ? count - 1 : count;
            return switch (action.verb()) {
                case "set" -> new Step<>(count < 0 ? COUNT : count, String.valueOf(count < 0));
                case "down" -> new Step<>(lower, String.valueOf(lower));
                case "await" -> new Step<>(count, String.valueOf(count == 0));
                case "delete" -> new Step<>(-1, "true");
                default -> new Step<>(count, String.valueOf(count));
            };
        }
    }

    record Holders(int readers, int writers, long token) {}

    static final class LockModel implements Model<Holders> {
        @Override
        public Holders initial() {
            return new Holders(0, 0, 0);
        }

        @Override
        public Step<Holders> step(Holders state, Action action) {
            int reader = action.arguments().getFirst().equals("read") ? 1 : 0;
            int writer = 1 - reader;
            if (action.verb().equals("release")) {
                return new Step<>(
                        new Holders(state.readers() - reader, state.writers() - writer, state.token()), "true");
            }
            long token = Long.parseLong(action.arguments().getLast());
            boolean free = state.writers() == 0 && (reader == 1 || state.readers() == 0);
            return new Step<>(
                    new Holders(state.readers() + reader, state.writers() + writer, token),
                    String.valueOf(free && token > state.token()));
        }
    }
}
