package io.muster.node.divergence;

import io.muster.ApplyHaltedException;
import io.muster.codec.type.Losses;
import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.node.storage.KeptSnapshots;
import io.muster.node.telemetry.NodeLogger;
import io.muster.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * Reports the stored values of one group that this build discards, because it has no field for them and {@link
 * io.muster.Dropped} does not list them. Keeps each snapshot that has such values.
 */
@ConfinedTo("apply")
public final class DiscardedValues {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int NAMES_MAX = 16;

    private final String name;
    private final int group;
    private final KeptSnapshots kept;
    private final Set<String> ofWrites = new ConcurrentSkipListSet<>();

    public DiscardedValues(String name, int group, KeptSnapshots kept) {
        this.name = name;
        this.group = group;
        this.kept = kept;
    }

    /**
     * Keeps a snapshot that was loaded without some of its values.
     *
     * @throws ApplyHaltedException if it has unknown fields and cannot be kept, because the next snapshot replaces it
     */
    public void onSnapshot(SnapshotReader snapshot, List<String> lost) {
        String values = String.join(", ", lost);
        try {
            kept.keep(name, group, snapshot, values);
        } catch (IOException | UncheckedIOException e) {
            if (lost.stream().allMatch(Losses::isOfElements)) {
                // This build may have saved the snapshot itself, and must then be able to start.
                LOG.log(Level.WARNING, NodeCodes.VALUES_LEFT_OUT + " no copy keeps the lost " + values, e);
                return;
            }
            ApplyHaltedException halted = new ApplyHaltedException(
                    snapshot.snapshot().last().index(),
                    NodeCodes.VALUES_LEFT_OUT + " this build has no field for " + values + " of group " + name
                            + ", and cannot keep the" + " snapshot that has them (" + e.getMessage()
                            + "). Make room, or name them in @Dropped",
                    null);
            halted.initCause(e);
            throw halted;
        }
        LOG.log(Level.WARNING, String.valueOf(warning()));
    }

    /** Records, and warns about, the values that were discarded from the arguments of applied writes. */
    public void onWrites(List<String> lost) {
        for (String value : lost) {
            if (ofWrites.size() < NAMES_MAX && ofWrites.add(value)) {
                LOG.log(Level.WARNING, String.valueOf(warning()));
            }
        }
    }

    void tick() {
        kept.refresh(group);
    }

    /** Returns the warning for the status, or null. Thread-safe. */
    public @Nullable String warning() {
        List<String> places = new ArrayList<>();
        kept.of(group).forEach((path, values) -> places.add(values + ", kept in " + path + " in the data directory"));
        if (!ofWrites.isEmpty()) {
            places.add(String.join(", ", ofWrites) + ", kept in the log only until the next snapshot");
        }
        return places.isEmpty()
                ? null
                : NodeCodes.VALUES_LEFT_OUT + " group " + name + " was loaded without the values of "
                        + String.join("; of ", places)
                        + (places.stream().anyMatch(Losses::isOfElements)
                                ? ". Elements are lost if a write or a new build makes two keys equal"
                                : "")
                        + ". Restore the fields, or name them in @Dropped. Delete a kept file that you do not need";
    }
}
