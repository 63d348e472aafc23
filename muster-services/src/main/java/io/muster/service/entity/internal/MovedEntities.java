package io.muster.service.entity.internal;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.codec.type.RemovedMembers;
import io.muster.codes.NodeCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.entity.ShardGroupResolver;
import io.muster.service.entity.StoredMessage;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.SavedStates;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StartChecks;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.status.AbandonedGroups;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node unready if its build assigns an entity to another shard group than the one that holds its state or
 * messages. The entity would start empty there, so the node also refuses the calls of that type.
 *
 * <p>The node searches the shard groups that it has. For a group that its configuration has lost, it relies on the
 * notes of earlier builds. This class is thread-safe.
 */
final class MovedEntities {
    private static final int PAGE = 1000;
    private static final int STATES_PAGE = 5000;
    private static final int SHARDS_MAX = 256;
    private static final Duration READ = Duration.ofSeconds(2);
    private static final Duration SEARCH_AGAIN = Duration.ofSeconds(2);

    private final PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards;
    private final MusterNode node;
    private final Builds builds;
    private final AbandonedGroups abandoned;
    private final Driver driver;
    private final AtomicBoolean driven = new AtomicBoolean();

    /** The searches that have not passed yet, by entity type. */
    private final Map<String, Search> open = new ConcurrentSkipListMap<>();

    /** The entity types and shard groups that this node has noted, joined by a space. */
    private final Set<String> noted = ConcurrentHashMap.newKeySet();

    /** The search for one type. Only the driver uses the fields that are not volatile or final. */
    private static final class Search {
        final EntityModel model;
        final CompletableFuture<Boolean> tried = new CompletableFuture<>();
        final Set<String> clean = ConcurrentHashMap.newKeySet();
        volatile @Nullable String refusal;
        long next;
        boolean hasData;

        Search(EntityModel model, long now) {
            this.model = model;
            this.next = now;
        }
    }

    MovedEntities(PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards, Builds builds) {
        this.shards = shards;
        this.node = shards.node();
        this.builds = builds;
        this.abandoned = NodeInternals.of(node).abandonedGroups();
        this.driver = Driver.forUserCode(node.host(), "muster-entity-groups");
        builds.checks().add(StartChecks.Kind.MOVED_ENTITIES, this::failure);
    }

    /** Starts the search for a type, unless no other shard group can hold its entities. */
    void add(EntityModel model) {
        if (shards.layout().groups().size() > 1 || abandoned.ofServices()) {
            open.put(model.type().name(), new Search(model, node.host().nanoTime()));
            if (driven.compareAndSet(false, true)) {
                driver.start(this::step);
            }
            driver.wake();
        }
    }

    void stop() {
        driver.stop();
    }

    /** Throws if a type has moved, and otherwise notes that it uses a group. It may wait for the first search. */
    void beforeCall(EntityModel model, String group) {
        Search search = open.get(model.type().name());
        if (search != null) {
            Waits.doneUninterruptibly(
                    node.host(), search.tried, shards.options().timeout());
            String refusal = search.refusal;
            if (refusal != null) {
                throw new ServiceException(NodeCodes.STATE_MOVED, ServiceException.Reason.UNAVAILABLE, refusal);
            }
        }
        if (!group.equals(ShardId.DEFAULT_GROUP) && model.isPersistent()) {
            note(model, group);
        }
    }

    /** Returns why this node is not ready, with the remedy, or empty. */
    private Optional<String> failure() {
        return open.values().stream()
                .flatMap(search -> Stream.ofNullable(
                        search.tried.isDone()
                                ? search.refusal
                                : "this node still searches its shard groups for entities of type '"
                                        + search.model.type().name() + "'"))
                .findFirst()
                .map(reason -> NodeCodes.STATE_MOVED + " " + reason);
    }

    private static String subject(EntityModel model) {
        return "the shard groups of '" + model.type().name() + "'";
    }

    private void note(EntityModel model, String group) {
        if (noted.add(model.type().name() + " " + group)) {
            builds.addNote(subject(model), group);
        }
    }

    private Duration step() {
        for (Search search : open.values()) {
            if (!Waits.left(node.host(), search.next).isPositive()) {
                try {
                    search(search);
                } finally {
                    search.next = Waits.deadline(node.host(), SEARCH_AGAIN);
                    search.tried.complete(true);
                }
            }
        }
        return Driver.IDLE;
    }

    private void search(Search search) {
        EntityModel model = search.model;
        String refusal = null;
        for (String group : shards.layout().groups()) {
            if (refusal == null && !search.clean.contains(group)) {
                refusal = examine(search, group)
                        .map(stray -> describe(model, stray, group))
                        .orElse(null);
            }
        }
        boolean complete = search.clean.containsAll(shards.layout().groups());
        refusal = refusal != null ? refusal : inLostGroup(search);
        if (refusal != null && search.refusal == null) {
            Driver.LOG.log(Level.WARNING, NodeCodes.STATE_MOVED + " " + refusal);
        }
        search.refusal = refusal;
        if (refusal == null && complete) {
            if (model.isPersistent()) {
                note(model, model.type().shardGroup());
            }
            open.remove(model.type().name());
        }
    }

    /**
     * Searches a group, and marks it if it is clean. A group that is being added has no quorum yet, and must not stall
     * the rollout. Until it has one, the local replicas decide.
     */
    private Optional<Address> examine(Search search, String group) {
        for (Consistency level : List.of(Consistency.LINEARIZABLE, Consistency.LOCAL)) {
            try {
                Optional<Address> stray = stray(search, group, level);
                if (stray.isEmpty() && level == Consistency.LINEARIZABLE) {
                    search.clean.add(group);
                }
                return stray;
            } catch (MusterException e) {
                if (e instanceof NotReadyException closed && closed.phase() == ClusterStatus.Phase.STOPPED) {
                    throw e;
                }
                Driver.LOG.log(Level.DEBUG, () -> "cannot search the shard group '" + group + "': " + e.getMessage());
            }
        }
        return Optional.empty();
    }

    /** Returns an entity that has its state or a message in a group to which this build does not assign it. */
    private Optional<Address> stray(Search search, String group, Consistency level) {
        EntityModel model = search.model;
        boolean resolves = !model.type().shardGroupResolver().equals(ShardGroupResolver.NONE);
        boolean isHome = !resolves && group.equals(model.type().shardGroup());
        // A member refuses the calls of a client whose resolver differs, so a client need not list all entities.
        if (givesUp(model, group)
                || (isHome && !abandoned.ofServices())
                || (resolves && node.config().client())) {
            return Optional.empty();
        }
        for (ShardId shard : shards.layout().of(group)) {
            for (Address entity : Stream.concat(states(shard, model, resolves, level), recipients(shard, model))
                    .toList()) {
                search.hasData = true;
                if (!model.shardGroup(entity.id()).equals(group)) {
                    return Optional.of(entity);
                }
                note(model, group);
            }
        }
        return Optional.empty();
    }

    /** Returns the entities of a type that have a state in a shard: all of them, or at most one. */
    private Stream<Address> states(ShardId shard, EntityModel model, boolean all, Consistency level) {
        Stream.Builder<Address> found = Stream.builder();
        Address after = new Address(model.type().name(), "");
        while (true) {
            var page = new InboxQueries.Following(after, all ? STATES_PAGE : 1);
            List<SavedStates.Size> sizes = Objects.requireNonNull(
                            shards.readUnverified(shard, level, InboxQueries.STATES, page, READ))
                    .sizes();
            sizes.forEach(size -> found.add(size.of()));
            if (sizes.size() < STATES_PAGE) {
                return found.build();
            }
            after = sizes.getLast().of();
        }
    }

    /** Returns the entities of a type for which a shard has a message that is not dead. */
    private Stream<Address> recipients(ShardId shard, EntityModel model) {
        Stream.Builder<Address> found = Stream.builder();
        for (StoredMessage.State state : StoredMessage.State.values()) {
            for (String after = ""; state != StoredMessage.State.DEAD && after != null; ) {
                var page = new InboxQueries.Page(state, after, null, PAGE);
                List<Inboxes.Message> messages = Objects.requireNonNull(
                                shards.readUnverified(shard, Consistency.LOCAL, InboxQueries.MESSAGES, page, READ))
                        .messages();
                messages.forEach(message -> found.add(message.call().to()));
                after = messages.size() < PAGE ? null : messages.getLast().id();
            }
        }
        return found.build().filter(to -> to.type().equals(model.type().name()));
    }

    /** Returns why a type may have its entities in a shard group that this node is no longer configured with. */
    private @Nullable String inLostGroup(Search search) {
        EntityModel model = search.model;
        String name = model.type().name();
        List<String> groups = builds.notes(subject(model));
        for (String group : groups) {
            if (!shards.layout().groups().contains(group) && !givesUp(model, group) && isAbandoned(group)) {
                return "the entities of type '" + name + "' would start empty, because this node lacks their shard"
                        + " group '" + group + "'. Restore it. " + declaration(model, group);
            }
        }
        // Earlier versions have left no notes, but have recorded that the type has saved a state.
        return groups.isEmpty()
                        && abandoned.ofServices()
                        && !search.hasData
                        && search.clean.contains(model.type().shardGroup())
                        && builds.wasWritten(EntityRegistry.stateOf(name))
                        && dropped(model).noneMatch(each -> each.startsWith("group "))
                ? "the entities of type '" + name + "' have saved states, but no shard group of this node holds one."
                        + " Restore the shard group NAME that the previous build gave them. "
                        + declaration(model, "NAME")
                : null;
    }

    private boolean isAbandoned(String group) {
        return IntStream.range(0, SHARDS_MAX)
                .anyMatch(number -> abandoned.names().test(new ShardId(group, number).name()));
    }

    private static Stream<String> dropped(EntityModel model) {
        return Stream.concat(Stream.of(model.type().api()), model.type().classes().stream())
                .flatMap(type -> RemovedMembers.droppedBy(type).stream());
    }

    private static boolean givesUp(EntityModel model, String group) {
        return dropped(model).anyMatch(("group " + group)::equals);
    }

    private static String describe(EntityModel model, Address entity, String group) {
        return "an entity of type '" + entity.type() + "' would start empty in the shard group '"
                + Names.shown(model.shardGroup(entity.id()), 40) + "', because its state or messages are in '" + group
                + "'. Restore that assignment. " + declaration(model, group);
    }

    private static String declaration(EntityModel model, String group) {
        return "To start without them, add @Dropped(\"group " + group + "\") to "
                + model.type().api().getSimpleName()
                + "; 'muster export' on the previous build and 'muster import' carry the states over";
    }
}
