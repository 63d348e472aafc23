package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.cdi.extension.model.Migration;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs the migrations of a group's beans, and keeps each bean's highest applied migration number as part of the group's
 * state.
 */
final class Migrations {

    /** Precedes the migration numbers in a snapshot. Both are omitted if no migration has run. */
    static final String MARKER = "@Migrate";

    private record Step(ReplicatedBean<?> bean, Migration migration) {}

    private final Object node;
    private final List<ReplicatedBean<?>> beans;
    private final ReplicaInstances plain;
    private final SortedMap<String, Integer> highest = new TreeMap<>();

    Migrations(Object node, List<ReplicatedBean<?>> beans, ReplicaInstances plain) {
        this.node = node;
        this.beans = beans;
        this.plain = plain;
    }

    void write(Packer out) {
        if (!highest.isEmpty()) {
            out.string(MARKER);
            out.integer(highest.size());
            highest.forEach((bean, number) -> {
                out.string(bean);
                out.integer(number);
            });
        }
    }

    void read(Unpacker in) {
        for (long left = in.integer(); left > 0; left--) {
            highest.put(in.string(), in.integer(1, Integer.MAX_VALUE));
        }
    }

    /** Returns the number of the last migration that the state of a bean has had, or 0. */
    int lastOf(ReplicatedBean<?> bean) {
        return highest.getOrDefault(bean.name(), 0);
    }

    void reset() {
        highest.clear();
    }

    /**
     * Reports the dropped values of the loaded state to {@link Losses} if a migration is due. An earlier build may have
     * converted them in a migration that this build has shortened or removed, and nothing in this build shows that.
     */
    void reportDroppedInput() {
        due().stream()
                .findFirst()
                .ifPresent(step -> Losses.addDroppedBefore(step.migration.number(), step.bean.name()));
    }

    boolean areDue() {
        return !due().isEmpty();
    }

    private List<Step> due() {
        return beans.stream()
                .flatMap(bean -> bean.migrations().stream()
                        .filter(migration -> migration.number() > highest.getOrDefault(bean.name(), 0))
                        .map(migration -> new Step(bean, migration)))
                .sorted(Comparator.comparingInt(step -> step.migration.number()))
                .toList();
    }

    /**
     * Runs the migrations that have not been applied to the loaded state. Applied migrations that this build lacks are
     * reported to {@link Losses} and forgotten, so that a later build runs them again.
     */
    void run(ApplyContext context) {
        List<Step> due = due();
        SortedMap<String, Integer> stored = new TreeMap<>(highest);
        highest.clear();
        for (ReplicatedBean<?> bean : beans) {
            int known = bean.migrations().isEmpty()
                    ? 0
                    : bean.migrations().getLast().number();
            if (stored.getOrDefault(bean.name(), 0) > known) {
                Losses.add(Losses.ofMigration(stored.getOrDefault(bean.name(), 0), bean.name()));
            }
            if (known > 0) {
                highest.put(bean.name(), known);
            }
        }
        due.forEach(step -> run(step, context));
    }

    private void run(Step step, ApplyContext context) {
        Object[] arguments = step.migration.takesContext() ? new Object[] {context} : new Object[0];
        try {
            new ReplicaScope(node, context.group(), context, context.time())
                    .run(() -> step.migration.invoker().invoke(plain.of(step.bean), arguments));
        } catch (Throwable e) {
            throw new IllegalStateException(step.migration.where() + " threw " + e + ". Correct the migration", e);
        }
    }
}
