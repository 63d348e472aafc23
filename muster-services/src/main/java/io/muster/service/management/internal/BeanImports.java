package io.muster.service.management.internal;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.codec.state.StateField;
import io.muster.codec.view.ExportLine;
import io.muster.codec.view.FieldImport;
import io.muster.codec.view.FieldView;
import io.muster.codec.view.LineOutcome;
import io.muster.codec.view.StateObject;
import io.muster.heap.HeapBudget;
import io.muster.inspect.ReplicaAccess;
import io.muster.scope.ProbeScope;
import io.muster.service.internal.ImportTarget;
import io.muster.service.internal.Names;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Imports lines into one field of a bean. */
final class BeanImports implements ImportTarget<byte[]> {
    private final MusterNode node;
    private final String group;
    private final String bean;
    private final Duration timeout;
    private final Found found;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Found(
            StateField field, FieldImport lines, StateObject.Importer importer, byte @Nullable [] initial) {}

    BeanImports(MusterNode node, String group, String bean, String field, Duration timeout) {
        this.node = node;
        this.group = group;
        this.bean = bean;
        this.timeout = timeout;
        this.found = read(object -> find(object, field));
    }

    private <T> T read(Function<StateObject, T> query) {
        return ReplicaAccess.of(node.administration())
                .orElseThrow()
                .read(
                        group,
                        Consistency.LINEARIZABLE,
                        timeout,
                        (all, index) -> query.apply(all.stream()
                                .filter(each -> each.name().equals(bean))
                                .findFirst()
                                .orElseThrow()));
    }

    private static Found find(StateObject object, String name) {
        FieldView view = object.fields().get(name);
        StateObject.Importer importer = object.importer();
        if (view == null) {
            throw new IllegalArgumentException(object.name() + " has no saved field '" + Names.shown(name, 100)
                    + "': use one of " + Names.shown(object.fields().keySet().toString(), 400));
        } else if (importer == null) {
            throw new IllegalArgumentException(object.name() + " is a plain state machine or has a batch hook, so only"
                    + " its writes may change it. Pass its lines to one with 'beans call'");
        }
        FieldImport lines = new FieldImport(view.field());
        return new Found(view.field(), lines, importer, lines.initialOf(object));
    }

    @Override
    public byte[] convert(ExportLine line) {
        return new ProbeScope().run(() -> found.lines.normalize(line, found.initial));
    }

    @Override
    public int size(byte[] entry) {
        return entry.length;
    }

    @Override
    public List<LineOutcome> merge(List<byte[]> entries, boolean overwrite, @Nullable Commands commands) {
        HeapBudget heap = HeapBudget.of(node);
        if (found.importer.copiesState() && !heap.fitsAfterMeasuring(heap.stateBytes(group))) {
            throw ImportRequest.noRoom("a copy of " + bean
                    + ", whose own methods may reject the lines. Its size is known best after 'muster snapshot'");
        }
        if (commands == null) {
            var merge = new ProbeScope().run(() -> found.lines.parse(entries));
            return read(object -> merge.plan(object.instance(), overwrite).outcomes());
        }
        byte[] command = found.importer.command(found.field, overwrite, entries);
        return found.importer.outcomes(
                node.group(group).call(command, commands.next(List.of())).bytes());
    }
}
