package io.muster.node.backup;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.GroupException;
import io.muster.duty.ExponentialBackoff;
import io.muster.node.backup.format.BackupFormat;
import io.muster.node.backup.format.BackupOptions;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LockedSection;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.StaticGroup;
import io.muster.node.peer.CatalogView;
import io.muster.node.state.Capture;
import io.muster.node.storage.GroupIds;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * One call that saves a {@link ConsistentCut} of all groups and streams it as a backup, on the caller's thread.
 *
 * <p>It tries again if the cut fails, or if a group is created or deleted during it. So the saved catalog always lists
 * exactly the saved groups.
 */
public final class OnlineBackup {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(250);

    private final BackupCall call;
    private final NodeComponents parts;
    private final RemoteSnapshots remote;
    private final List<GroupSnapshot> snapshots = new ArrayList<>();

    public OnlineBackup(BackupCall call, RemoteSnapshots remote) {
        this.call = call;
        this.parts = call.parts();
        this.remote = remote;
    }

    public void snapshot(String name) {
        LocalGroup group = parts.table().require(name);
        if (!group.handle().isLocal()) {
            throw LocalSnapshot.refused(name, "it is placed on other nodes. Call one of them");
        }
        if (group.state().standing().isStandby()) {
            parts.releases().commands(name, call.remaining()).fetchSnapshot();
            return;
        }
        LocalSnapshot snapshot = new LocalSnapshot(call, group);
        try {
            var _ = snapshot.prepare();
            var _ = snapshot.capture(Capture.CURRENT);
            while (snapshot.poll() == null) {
                call.pause("the snapshot of group '" + name + "' was not complete");
            }
        } catch (BackupCall.RetryException missed) {
            if (!group.handle().isLocal()) {
                throw group.driver().placement().notHere();
            }
            if (!group.equals(parts.groups().get(name))) {
                throw GroupLifetime.deleted(name, null);
            }
            throw new BackupException(BackupException.Reason.FAILED, missed.getMessage() + ": try again", missed);
        } finally {
            snapshot.close();
        }
    }

    /** Writes the backup. {@code backupId} is asked only once the snapshots are complete. */
    public Backup write(OutputStream out, String description, LongSupplier backupId) {
        LockedSection.forbid("an administration call");
        BackupOptions options = BackupOptions.of(parts.config(), description);
        try {
            Map<Backup.Part, GroupSnapshot> saved = captureAll();
            Instant now = parts.environment().clock().instant();
            return BackupFormat.write(
                    out,
                    now,
                    parts.config().node(),
                    List.copyOf(saved.keySet()),
                    options.withBackupId(backupId.getAsLong()),
                    (part, to) -> Objects.requireNonNull(saved.get(part)).copy(part, to));
        } catch (IOException | UncheckedIOException e) {
            throw new BackupException(
                    BackupException.Reason.FAILED, "the backup is incomplete: " + e + ". Discard it and try again", e);
        } finally {
            release();
        }
    }

    private Map<Backup.Part, GroupSnapshot> captureAll() {
        Duration pause = FIRST_PAUSE;
        while (true) {
            String reason;
            try {
                return attempt(pause);
            } catch (BackupCall.RetryException e) {
                reason = String.valueOf(e.getMessage());
            } catch (GroupException e) {
                reason = "groups were still being deleted or moved";
            }
            release();
            // Waits longer than writes were paused. The delay is random so that concurrent backups do not collide
            // again.
            long resume = call.now() + parts.environment().random().nextLong(pause.toNanos(), 3 * pause.toNanos());
            do {
                call.pause(reason);
            } while (resume - call.now() > 0);
            pause = ExponentialBackoff.doubling(FIRST_PAUSE, WritePauses.LONGEST)
                    .next(pause);
        }
    }

    private Map<Backup.Part, GroupSnapshot> attempt(Duration pause) {
        GroupCatalog catalog =
                parts.table().kinds().isEmpty() ? null : parts.table().catalog();
        List<LocalGroup> groups = new ArrayList<>(parts.table().staticGroups().values());
        // A restore gives the cluster a new catalog, unless that has to list created groups.
        groups.removeIf(group -> group.isCatalog() ? catalog == null : hasNotBegun(group));
        long version = catalog == null ? 0 : addCreated(catalog, groups);
        long attempt = remote.newAttempt();
        for (LocalGroup group : groups) {
            snapshots.add(snapshotOf(group, attempt));
        }
        new ConsistentCut(call, snapshots).capture(remote, attempt, pause);
        Map<Backup.Part, GroupSnapshot> saved = awaitAll();
        if (catalog != null && version(catalog) != version) {
            throw new BackupCall.RetryException("groups were still being created or deleted");
        }
        return saved;
    }

    /** Returns whether a group certainly has no data. After a start, this node may just not have heard of it yet. */
    private boolean hasNotBegun(LocalGroup group) {
        if (parts.table().hasMembers(group)) {
            return false;
        }
        CatalogView view = parts.context().peerAdmission().catalog();
        if (!view.isAdopted()) {
            return !group.driver().placement().placed()
                    && view.obstacle(group.handle().name()) != null;
        }
        parts.table().catalogGroup().handle().catchUp(call.remaining());
        StaticGroup listed =
                parts.table().catalog().cluster().groups().get(group.driver().id());
        return listed == null || !listed.exists();
    }

    private GroupSnapshot snapshotOf(LocalGroup group, long attempt) {
        if (group.state().standing().isStandby()) {
            String replica = parts.releases()
                    .commands(group.handle().name(), call.remaining())
                    .snapshotSource();
            return remote.on(replica, call, attempt, group);
        }
        return group.handle().isLocal() ? new LocalSnapshot(call, group) : remote.onLeader(call, attempt, group);
    }

    /**
     * Returns the version number of the replicated list of groups created at run time. The version changes when a group
     * is created or deleted. It is read under the state machine's lock, so that it is consistent with the list's
     * applied log index.
     */
    private long version(GroupCatalog catalog) {
        LocalGroup list = parts.table().require(GroupIds.CATALOG_NAME);
        return list.state().read(catalog::version, call.remaining().toNanos());
    }

    /**
     * Adds the groups that were created at run time to {@code groups}. Returns the version of the {@link GroupCatalog},
     * so that the caller can detect a later creation or deletion of a group.
     */
    private long addCreated(GroupCatalog catalog, List<LocalGroup> groups) {
        parts.table().require(GroupIds.CATALOG_NAME).handle().catchUp(call.remaining());
        long version = version(catalog);
        catalog.groups().forEach((name, listed) -> {
            if (listed.deleted()) {
                return;
            }
            if (parts.table().lacks(name, listed.id())) {
                throw LocalSnapshot.refused(
                        name, "it does not run on this node. Use a node that runs it, or delete the group");
            }
            LocalGroup group = parts.groups().get(name);
            if (group == null || group.driver().id() != listed.id()) {
                throw new BackupCall.RetryException("group '" + name + "' was still starting");
            }
            groups.add(group);
        });
        return version;
    }

    /**
     * Waits until the snapshots of all groups are durable, and returns them open for reading. A group cannot take
     * another snapshot until the backup has opened the requested one, so each snapshot is opened as soon as it is
     * ready.
     */
    private Map<Backup.Part, GroupSnapshot> awaitAll() {
        Map<GroupSnapshot, Backup.Part> opened = new LinkedHashMap<>();
        List<GroupSnapshot> waiting = new ArrayList<>(snapshots);
        while (true) {
            for (GroupSnapshot snapshot : waiting) {
                Backup.Part part = snapshot.poll();
                if (part != null) {
                    opened.put(snapshot, part);
                }
            }
            waiting.removeAll(opened.keySet());
            if (waiting.isEmpty()) {
                break;
            }
            call.pause("the snapshot of group '" + waiting.getFirst().name() + "' was not complete");
        }
        Map<Backup.Part, GroupSnapshot> saved = new LinkedHashMap<>();
        // Remote snapshots come first, because their nodes release them after an idle timeout.
        snapshots.stream()
                .sorted(Comparator.comparing(snapshot -> snapshot instanceof LocalSnapshot))
                .forEach(snapshot -> saved.put(Objects.requireNonNull(opened.get(snapshot)), snapshot));
        return saved;
    }

    private void release() {
        snapshots.forEach(GroupSnapshot::close);
        snapshots.clear();
    }
}
