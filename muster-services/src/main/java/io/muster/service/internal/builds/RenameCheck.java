package io.muster.service.internal.builds;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.RequestException;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codes.ServiceCodes;
import io.muster.config.StorageKeys;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.question.Replies;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Members;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.BuildNames.Rename;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Refuses one start of a node if its build has renamed a {@link StoredName}.
 *
 * <p>The node compares its names with those of its own last start, so other applications in the cluster do not matter.
 * Without that record, it uses the records of the members, or else the stored data. Those names may belong to another
 * application, so only one that resembles a new name stops the start. Nothing here enters the log.
 */
public final class RenameCheck {
    private static final String FILE = "names.state";
    private static final TypeCodec<BuildNames> CODEC = ServiceCodecs.of(BuildNames.class);
    private static final Question<Empty, BuildNames> NAMES = new Question<>("muster.names", Body.EMPTY, Body.of(CODEC));

    /** The wait of a node that has found no cluster. It is short, because each node of a new cluster may spend it. */
    private static final Duration SEARCH = Duration.ofSeconds(2);

    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);

    private final MusterConfig config;
    private final BuildNames own;
    private final Predicate<StoredName.Source> switchedOff;
    private @Nullable BuildNames recorded;
    private boolean hasData;

    /**
     * Prepares the check.
     *
     * @param switchedOff tells whether the build still has some code, and only its configuration has disabled it
     */
    public RenameCheck(MusterConfig config, BuildNames own, Predicate<StoredName.Source> switchedOff) {
        this.config = config;
        this.own = own;
        this.switchedOff = switchedOff;
    }

    /**
     * Compares the build with the data directory, which it leaves unchanged.
     *
     * @throws DeploymentRejectedException if a name was renamed
     */
    public void beforeStart() {
        Path file = CheckedFile.locate(config, FILE);
        hasData = file != null || config.get(StorageKeys.RESTORE_FROM).isPresent();
        if (file == null) {
            return;
        }
        if (!Files.exists(file)) {
            BuildHistory history = new BuildHistory();
            new HistoryFile(config).load(history);
            judge(own.renamesSince(FoundNames.in(history)), false);
            return;
        }
        try {
            recorded = Objects.requireNonNull(CODEC.decode(CheckedFile.read(file)));
            judge(own.renamesSince(recorded), true);
        } catch (IOException | MalformedValueException e) {
            warn("read", file, e);
        }
    }

    /**
     * Compares the build with the cluster if the node has no record, and then records its names. Call this before any
     * work starts.
     *
     * @param tasks reads the names of the cluster's singletons, schedules and consumers
     * @throws DeploymentRejectedException if a name was renamed
     */
    public void afterStart(MusterNode node, Function<Consistency, List<StoredName>> tasks) {
        BuildNames accepted = own.after(recorded == null ? compareWithCluster(node, tasks) : recorded);
        byte[] encoded = CODEC.encode(accepted);
        if (!config.client()) {
            NAMES.serve(node.requests(), _ -> accepted);
        }
        if (!config.client()
                && config.storage().dataDirectory() != null
                && !accepted.equals(recorded)
                && !save(encoded)) {
            Driver driver = new Driver(node.host(), "muster-names");
            driver.start(() -> {
                // A node may create its data only when it has found its cluster.
                ClusterStatus.Phase phase =
                        node.glance(node.groups().getFirst()).phase();
                if (phase == ClusterStatus.Phase.STOPPED || save(encoded) || phase != ClusterStatus.Phase.STARTING) {
                    driver.stop();
                }
                return Driver.AFTER_REFUSAL;
            });
        }
    }

    /** Writes the record. Returns false if the node has no data on the file system. */
    private boolean save(byte[] encoded) {
        Path file = CheckedFile.locate(config, FILE);
        if (file != null) {
            try {
                CheckedFile.replace(file, encoded);
            } catch (UncheckedIOException e) {
                warn("write", file, e);
            }
        }
        return file != null;
    }

    /** Returns the names of the members' builds. */
    private BuildNames compareWithCluster(MusterNode node, Function<Consistency, List<StoredName>> tasks) {
        if (own.declared().isEmpty() || (!hasData && config.peers().single())) {
            return BuildNames.union(List.of());
        }
        boolean led = awaitLeader(node);
        List<BuildNames> members = ask(node, led && !config.client());
        if (members.isEmpty() && !config.client() && (led || hasData)) {
            List<Rename> renames = renamedTasks(tasks, led ? Consistency.LINEARIZABLE : Consistency.LOCAL);
            // A member that has started since the first request may have stored these tasks.
            members = renames.isEmpty() ? members : ask(node, false);
            if (members.isEmpty()) {
                judge(renames, false);
            }
        }
        BuildNames all = BuildNames.union(members);
        judge(own.renamesSince(all), false);
        return all;
    }

    private List<Rename> renamedTasks(Function<Consistency, List<StoredName>> tasks, Consistency level) {
        try {
            return own.renamesSince(new BuildNames(tasks.apply(level), List.of(), List.of()));
        } catch (MusterException e) {
            Driver.LOG.log(Level.INFO, "this start is not checked for renamed tasks: " + e.getMessage());
            return List.of();
        }
    }

    private boolean awaitLeader(MusterNode node) {
        long start = node.host().nanoTime();
        while (true) {
            ClusterStatus status = node.glance(node.groups().getFirst());
            if (status.leaderId() != null && !status.members().isEmpty()) {
                return true;
            }
            boolean exists = hasData || config.membership().join() || status.term() > 0;
            if (node.host().nanoTime() - start > (exists ? WAIT : SEARCH).toNanos()) {
                return false;
            }
            Waits.doneUninterruptibly(node.host(), new CompletableFuture<>(), POLL);
        }
    }

    /**
     * Returns the records of the members that have passed this check.
     *
     * @param joins whether this node has found a running cluster, and may still be connecting to some members
     */
    private static List<BuildNames> ask(MusterNode node, boolean joins) {
        long deadline = Waits.deadline(node.host(), SEARCH);
        while (true) {
            var asked = NAMES.askAll(node.requests(), Members.othersWithServices(node), Empty.VALUE, SEARCH);
            Replies<BuildNames> replies = Waits.replies(node.host(), asked, SEARCH);
            boolean connecting = joins
                    && replies.byMember().values().stream()
                            .anyMatch(reply -> reply.isSilent(RequestException.Reason.UNREACHABLE));
            if (!connecting || !Waits.left(node.host(), deadline).isPositive()) {
                return List.copyOf(replies.answers().values());
            }
            Waits.doneUninterruptibly(node.host(), new CompletableFuture<>(), POLL);
        }
    }

    private void judge(List<Rename> renames, boolean sameApplication) {
        List<String> errors = new ArrayList<>();
        for (Rename rename : renames) {
            if ((sameApplication || rename.from().resembles(rename.to()))
                    && !switchedOff.test(rename.from().source())
                    && config.preset() != Preset.DEVELOPMENT) {
                errors.add(rename.message());
            } else {
                Driver.LOG.log(Level.WARNING, rename.message());
            }
        }
        if (!errors.isEmpty()) {
            throw new DeploymentRejectedException(errors);
        }
    }

    private static void warn(String verb, Path file, Exception cause) {
        Driver.LOG.log(
                Level.WARNING,
                ServiceCodes.DEFINITIONS_FILE_FAILED + " cannot " + verb + " " + file + ": " + cause
                        + ". This node compares its stored names with those of the other nodes. Check the disk");
    }
}
