package io.muster.service.management.internal;

import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Outcome;
import io.muster.WriteOptions;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.view.ExportLine;
import io.muster.codec.view.LineAdaptation;
import io.muster.codec.view.LineOutcome;
import io.muster.internal.NodeInternals;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.collection.internal.DataModule;
import io.muster.service.entity.internal.EntityImport;
import io.muster.service.internal.ImportTarget;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Builds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One request of an import. It converts all lines, and then merges those of each target in their order. */
final class ImportRequest {
    /** More than a log entry adds to each of its parts. */
    static final int PART_OVERHEAD = 32;

    /** More than a command needs beside its entries. */
    private static final int COMMAND_OVERHEAD = 1024;

    private static final String UNFINISHED = "the unfinished imports";
    private static final int UNFINISHED_MAX = 20;

    private final Services services;
    private final MusterNode node;
    private final BeanRoutes beans;
    private final Arguments in;
    private final long deadline;
    private final Map<List<String>, Optional<Share<?>>> shares = new LinkedHashMap<>();
    /** The positions of the lines whose field is dropped. */
    private final BitSet dropped = new BitSet();

    private final Set<String> changes = new TreeSet<>();
    private final Set<String> multimaps = new TreeSet<>();
    private int lines;
    private int commands;
    private long added;

    /** The converted lines of one target, and the position of each in the request. */
    private record Share<E>(ImportTarget<E> target, List<E> entries, List<Integer> positions) {
        Share(ImportTarget<E> target) {
            this(target, new ArrayList<>(), new ArrayList<>());
        }
    }

    ImportRequest(Services services, BeanRoutes beans, Arguments in) {
        this.services = services;
        this.node = services.node();
        this.beans = beans;
        this.in = in;
        this.deadline = Waits.deadline(node.host(), in.timeout());
    }

    /** Checks and converts the next line, or throws {@link IllegalArgumentException}. */
    void add(ExportLine line) {
        List<String> source = Stream.of("bean", "group", "field", "collection", "entity")
                .map(line::text)
                .toList();
        changes.addAll(LineAdaptation.run(() -> shares.computeIfAbsent(
                        source, _ -> target(line).map(target -> new Share<>(target)))
                .ifPresentOrElse(share -> add(share, line), () -> dropped.set(lines++))));
    }

    private <E> void add(Share<E> share, ExportLine line) {
        E entry;
        try {
            entry = share.target.convert(line);
        } catch (NotEncodableException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (share.target.size(entry) > node.config().limits().commandSize() - COMMAND_OVERHEAD) {
            throw new IllegalArgumentException("the entry has " + share.target.size(entry)
                    + " bytes. Raise muster.limits.command-size, or restore a backup");
        }
        if (share.target.repeatsKeys()) {
            multimaps.add(line.text("collection"));
        }
        share.entries.add(entry);
        share.positions.add(lines++);
    }

    private Optional<? extends ImportTarget<?>> target(ExportLine line) {
        String collection = line.text("collection");
        if (!collection.isEmpty()) {
            return ofService(
                    Service.COLLECTIONS,
                    () -> ((DataModule) services.collections()).importInto(collection, line.text("type")));
        } else if (line.has("entity")) {
            return ofService(Service.ENTITIES, () -> new EntityImport(services.entities(), line.text("entity")));
        } else if (!line.has("bean")) {
            throw new IllegalArgumentException("the line has no member 'bean', 'collection' or 'entity'. Add one");
        }
        String bean = line.text("bean");
        // A bean may have moved to another group since the export.
        boolean stays = node.groups().contains(line.text("group"))
                && beans.namesIn(line.text("group")).contains(bean);
        try {
            String group = stays ? line.text("group") : beans.groupOf(bean, node.groups());
            return BeanImports.of(node, group, bean, line.text("field"), in.timeout());
        } catch (Rejection e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private Optional<ImportTarget<?>> ofService(Service service, Supplier<ImportTarget<?>> target) {
        if (!services.runs(service)) {
            throw new IllegalArgumentException(
                    "this node does not run the service " + service + ". Deploy the application that uses it");
        }
        return Optional.of(target.get());
    }

    static Rejection noRoom(String what) {
        return new Rejection(
                413,
                "the heap has no room for " + what
                        + ". Raise the heap of every member that holds state, or remove data");
    }

    /**
     * Merges all lines, or only compares them in a dry run. A dry run also checks that the added entries fit the heap,
     * together with those of the import's earlier requests.
     */
    WriteRoutes.Imported merge(boolean overwrite) {
        LineOutcome[] outcomes = new LineOutcome[lines];
        Arrays.fill(outcomes, LineOutcome.NOT_REACHED);
        dropped.stream().forEach(position -> outcomes[position] = LineOutcome.UNCHANGED);
        trackProgress();
        try {
            shares.values().forEach(found -> found.ifPresent(share -> merge(share, overwrite, outcomes)));
            long bytes = in.index("planned") + added;
            if (in.flag("dryRun") && !NodeInternals.of(node).heap().fitsAfterMeasuring(bytes)) {
                throw noRoom("this import, which adds at least " + (bytes >> 20) + " MiB");
            }
            return result(outcomes, null);
        } catch (MusterException | IllegalArgumentException | Rejection e) {
            if (in.flag("dryRun")
                    || Arrays.stream(outcomes).noneMatch(LineOutcome::writes)
                    || (e instanceof MusterException failure && failure.outcome() == Outcome.UNKNOWN)) {
                throw e;
            }
            return result(outcomes, e.getMessage());
        }
    }

    /** Records that an import of list elements has begun, before its first write, or that it has ended. */
    private void trackProgress() {
        Builds builds = services.unwrap(Builds.class);
        List<String> before = builds.latestNote(UNFINISHED);
        List<String> now = new ArrayList<>(before);
        in.optional("ends").ifPresent(now::remove);
        in.optional("begins")
                .map(id -> Names.shown(id, 40))
                .filter(id -> !now.contains(id))
                .ifPresent(now::add);
        if (!in.flag("dryRun") && !now.equals(before)) {
            builds.replaceNote(UNFINISHED, now.subList(Math.max(0, now.size() - UNFINISHED_MAX), now.size()));
        }
    }

    private WriteRoutes.Imported result(LineOutcome[] outcomes, @Nullable String failure) {
        return new WriteRoutes.Imported(
                LineOutcome.letters(List.of(outcomes)),
                failure,
                added,
                new WriteRoutes.ImportFacts(
                        List.copyOf(changes),
                        List.copyOf(multimaps),
                        services.unwrap(Builds.class).latestNote(UNFINISHED)));
    }

    private <E> void merge(Share<E> share, boolean overwrite, LineOutcome[] outcomes) {
        for (int from = 0, to; from < share.entries.size(); from = to) {
            int room = node.config().limits().commandSize() / 2 - share.target.size(share.entries.get(from));
            to = from + 1;
            while (to < share.entries.size() && share.target.size(share.entries.get(to)) + PART_OVERHEAD <= room) {
                room -= share.target.size(share.entries.get(to++)) + PART_OVERHEAD;
            }
            List<LineOutcome> part = share.target.merge(
                    share.entries.subList(from, to), overwrite, commandsFrom(share.positions.get(from)));
            for (int i = from; i < to; i++) {
                outcomes[share.positions.get(i)] = part.get(i - from);
                added += part.get(i - from) == LineOutcome.ADDED ? share.target.size(share.entries.get(i)) : 0;
            }
        }
    }

    private ImportTarget.@Nullable Commands commandsFrom(int position) {
        commands = 0;
        return in.flag("dryRun")
                ? null
                : decided -> WriteOptions.of(Waits.max(Waits.left(node.host(), deadline), Duration.ofMillis(1)))
                        .withIdempotencyKey("muster-import/" + position + "/" + commands++ + "/"
                                + LineOutcome.letters(decided).hashCode() + "/" + in.text("idempotencyKey"));
    }
}
