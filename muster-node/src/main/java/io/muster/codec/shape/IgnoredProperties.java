package io.muster.codec.shape;

import io.muster.scope.ProbeScope;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the non-empty properties of a stored JSON tree that this build neither reads nor writes.
 *
 * <p>A property that is missing when the value is written again may still have been read, as through an alias. Only the
 * JSON library knows that, so this class empties the property and tests whether the decoded value changes.
 */
final class IgnoredProperties {
    private final JsonShape shape;
    private final @Nullable Object root;

    // A queue instead of recursion, because a tree may be nested to any depth.
    private final Deque<Pair> pending = new ArrayDeque<>();

    /** A part of the stored tree, and what this build writes in its place, if that is known. */
    private record Pair(Object stored, @Nullable Object kept, JsonPosition position) {}

    private IgnoredProperties(JsonShape shape, @Nullable Object root) {
        this.shape = shape;
        this.root = root;
    }

    /** Reports the ignored properties of a mutable tree, from which {@code value} was decoded, as losses. */
    static void report(JsonShape shape, @Nullable Object stored, Object value) {
        JsonPosition position = JsonPosition.of(shape.members(), shape.type());
        if (!position.isUntyped()) {
            IgnoredProperties search = new IgnoredProperties(shape, stored);
            search.add(stored, shape.tree(value), position);
            while (!search.pending.isEmpty()) {
                search.compare(search.pending.remove());
            }
        }
    }

    private void add(@Nullable Object stored, @Nullable Object kept, JsonPosition position) {
        if ((stored instanceof Map || stored instanceof List) && !position.isUntyped()) {
            pending.add(new Pair(stored, kept, position));
        }
    }

    @SuppressWarnings("unchecked") // the form of a JSON object
    private void compare(Pair pair) {
        if (pair.stored instanceof List<?> elements) {
            List<?> kept = pair.kept instanceof List<?> list ? list : List.of();
            for (int i = 0; i < elements.size(); i++) {
                add(elements.get(i), i < kept.size() ? kept.get(i) : null, pair.position.element());
            }
            return;
        }
        Map<?, ?> kept = pair.kept instanceof Map<?, ?> map ? map : Map.of();
        Class<?> type = Objects.requireNonNullElse(pair.position.type(), Object.class);
        for (Map.Entry<String, @Nullable Object> member : ((Map<String, @Nullable Object>) pair.stored).entrySet()) {
            String name = member.getKey();
            Object value = member.getValue();
            if (value == null || isEmpty(value)) {
                continue;
            }
            if (kept.containsKey(name)
                    || Map.class.isAssignableFrom(type)
                    || shape.members().reads(type, name, () -> isRead(member, value))) {
                if (value instanceof Map || value instanceof List) {
                    add(value, kept.get(name), pair.position.member(name));
                }
            } else {
                shape.members().reportIgnored(name);
            }
        }
    }

    private boolean isRead(Map.Entry<String, @Nullable Object> member, Object value) {
        try {
            long before = digest();
            member.setValue(emptyLike(value));
            return digest() != before;
        } catch (RuntimeException rejected) {
            return true;
        } finally {
            member.setValue(value);
        }
    }

    /** Decodes the tree in a scope of its own, so that no constructor draws a value from the scope of a migration. */
    private long digest() {
        return new ProbeScope().run(() -> shape.digest(shape.value(root), 0));
    }

    private static boolean isEmpty(Object tree) {
        return tree instanceof Number number
                ? number.doubleValue() == 0
                : emptyLike(tree).equals(tree);
    }

    private static Object emptyLike(Object tree) {
        return switch (tree) {
            case Number _ -> 0L;
            case Boolean _ -> false;
            case List<?> _ -> List.of();
            case Map<?, ?> _ -> Map.of();
            default -> "";
        };
    }
}
