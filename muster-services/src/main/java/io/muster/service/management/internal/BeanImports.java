package io.muster.service.management.internal;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.codec.state.StateField;
import io.muster.codec.view.ExportLine;
import io.muster.codec.view.FieldImport;
import io.muster.codec.view.FieldView;
import io.muster.codec.view.LineAdaptation;
import io.muster.codec.view.LineOutcome;
import io.muster.codec.view.StateObject;
import io.muster.heap.HeapBudget;
import io.muster.internal.NodeInternals;
import io.muster.scope.ProbeScope;
import io.muster.service.internal.ImportTarget;
import io.muster.service.internal.Names;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Imports lines into one field of a bean. */
record BeanImports(MusterNode node, String group, String bean, Found found, Duration timeout)
        implements ImportTarget<byte[]> {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Found(
            StateField field,
            int migration,
            FieldImport lines,
            StateObject.Importer importer,
            byte @Nullable [] initial) {}

    /** Returns the import of a field, or empty if the bean names that field in {@code @Dropped}. */
    static Optional<BeanImports> of(MusterNode node, String group, String bean, String field, Duration timeout) {
        return read(node, group, bean, timeout, object -> {
            if (object.fieldOfLine(field) == null && object.state().dropped().contains(field)) {
                LineAdaptation.onDropped(bean + "." + field);
                return Optional.empty();
            }
            return Optional.of(new BeanImports(node, group, bean, find(object, field), timeout));
        });
    }

    private static <T> T read(
            MusterNode node, String group, String bean, Duration timeout, Function<StateObject, T> query) {
        return NodeInternals.of(node)
                .replicas()
                .read(
                        group,
                        Consistency.LINEARIZABLE,
                        timeout,
                        (all, _) -> query.apply(all.stream()
                                .filter(each -> each.name().equals(bean))
                                .findFirst()
                                .orElseThrow()));
    }

    private static Found find(StateObject object, String name) {
        FieldView view = object.fieldOfLine(name);
        StateObject.Importer importer = object.importer();
        if (view == null) {
            throw new IllegalArgumentException(object.name() + " has no saved field '" + Names.shown(name, 100)
                    + "': use one of " + Names.shown(object.fields().keySet().toString(), 400));
        } else if (importer == null) {
            throw new IllegalArgumentException(object.name() + " is a plain state machine or has a batch hook, so only"
                    + " its writes may change it. Pass its lines to one with 'beans call'");
        }
        FieldImport lines = new FieldImport(view.field());
        return new Found(view.field(), object.migration(), lines, importer, lines.initialOf(object));
    }

    @Override
    public byte[] convert(ExportLine line) {
        // A migration converts a whole state once, so it cannot run for single entries.
        if (!line.has("migration") && found.migration > 0) {
            throw new IllegalArgumentException(bean + " has had @Migrate(" + found.migration + "), and the line names"
                    + " no migration. If its value follows that one, pass --migration " + bean + "=" + found.migration
                    + ". Otherwise convert it first");
        } else if (line.count("migration") != found.migration) {
            throw new IllegalArgumentException("the line follows migration " + line.count("migration") + ", and "
                    + bean + " follows " + found.migration + ". Convert its value, and set its member 'migration' to "
                    + found.migration);
        }
        return new ProbeScope().run(() -> found.lines.normalize(line, found.initial));
    }

    @Override
    public int size(byte[] entry) {
        return entry.length;
    }

    @Override
    public List<LineOutcome> merge(List<byte[]> entries, boolean overwrite, @Nullable Commands commands) {
        HeapBudget heap = NodeInternals.of(node).heap();
        if (found.importer.copiesState() && !heap.fitsAfterMeasuring(heap.stateBytes(group))) {
            throw ImportRequest.noRoom("a copy of " + bean
                    + ", whose own methods may reject the lines. Its size is known best after 'muster snapshot'");
        }
        if (commands == null) {
            var merge = new ProbeScope().run(() -> found.lines.parse(entries));
            return read(
                    node,
                    group,
                    bean,
                    timeout,
                    object -> merge.plan(object.instance(), overwrite).outcomes());
        }
        byte[] command = found.importer.command(found.field, overwrite, entries);
        return found.importer.outcomes(
                node.group(group).call(command, commands.next(List.of())).bytes());
    }
}
