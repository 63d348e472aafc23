package io.muster.service.management.internal;

import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.backup.internal.ClusterErasure;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.SavedState;
import io.muster.service.entity.StoredMessage;
import io.muster.service.entity.internal.EntityInspection;
import io.muster.service.entity.internal.MessageSecrets;
import io.muster.service.internal.Names;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.problems.ClockProblems;
import io.muster.service.lock.LockStatus;
import io.muster.service.lock.Locks;
import io.muster.service.lock.internal.LockService;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.ScheduleStatus;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.topic.ChannelStatus;
import io.muster.service.topic.TopicStatus;
import io.muster.service.topic.Topics;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The routes of the services. Those of a service that this node does not run answer 404. */
record ServiceRoutes(Services services) {
    List<Route> routes() {
        return Stream.of(
                        List.of(
                                Route.change(Operation.CLOCK_ACCEPT, this::acceptClock),
                                Route.change(Operation.RESUME, this::resume),
                                Route.of(
                                        Operation.ERASE,
                                        ClusterErasure.ErasureReport.class,
                                        in -> services.unwrap(ClusterErasure.class)
                                                .eraseAll(in.timeout()))),
                        tasks(),
                        new WorkflowRoutes(() -> with(Service.WORKFLOWS)).routes(),
                        new QueueRoutes(() -> with(Service.WORKFLOWS)).routes(),
                        new JobRoutes(() -> with(Service.WORKFLOWS)).routes(),
                        new StoredScheduleRoutes(() -> with(Service.WORKFLOWS)).routes(),
                        topicRoutes(),
                        deadLetters(),
                        new OutboxRoutes(() -> with(Service.OUTBOX)).routes(),
                        new SqlRoutes(services).routes(),
                        entityStates())
                .flatMap(List::stream)
                .toList();
    }

    private void resume(Arguments in) {
        List<String> silent = new CopyResumption(services.node()).resumeAll(in.timeout());
        if (!silent.isEmpty()) {
            throw new Rejection(
                    409,
                    "the members " + silent
                            + " have not confirmed that work is resumed. One that is down resumes when it"
                            + " returns; otherwise repeat the call");
        }
    }

    private void acceptClock(Arguments in) {
        List<String> silent = new ClockProblems(services.node()).acceptOnAll(in.timeout());
        if (!silent.isEmpty()) {
            throw new Rejection(
                    409,
                    "only some members have accepted their clocks: start or upgrade " + silent
                            + ", and repeat the call");
        }
    }

    private List<Route> tasks() {
        return List.of(
                Route.list(Operation.LOCKS, LockStatus.class, this::locks),
                Route.change(Operation.LOCKS_REVOKE, this::revoke),
                Route.list(
                        Operation.SINGLETONS,
                        LockStatus.class,
                        _ -> with(Service.LOCKS).singletons().list()),
                Route.list(
                        Operation.TASKS,
                        TaskStatus.class,
                        _ -> with(Service.LOCKS).tasks().list()),
                Route.change(
                        Operation.TASKS_FORGET,
                        in -> with(Service.LOCKS)
                                .tasks()
                                .forget(in.choice("kind", TaskStatus.Kind.class).orElseThrow(), in.text("name"))),
                Route.list(
                        Operation.SCHEDULES,
                        ScheduleStatus.class,
                        _ -> schedules().list()),
                Route.list(
                        Operation.SCHEDULES_RECORDS,
                        RunRecord.class,
                        in -> schedules().records(in.text("name"))),
                Route.changeIfNeeded(Operation.SCHEDULES_PAUSE, in -> setPaused(in.text("name"), true)),
                Route.changeIfNeeded(Operation.SCHEDULES_RESUME, in -> setPaused(in.text("name"), false)),
                Route.change(Operation.SCHEDULES_DELETE, in -> schedules().delete(in.text("name"))),
                Route.change(Operation.SCHEDULES_TRIGGER, in -> schedules().trigger(in.text("name"))));
    }

    private boolean setPaused(String name, boolean paused) {
        boolean already =
                schedules().list().stream().anyMatch(each -> each.name().equals(name) && each.paused() == paused);
        if (paused) {
            schedules().pause(name);
        } else {
            schedules().resume(name);
        }
        return !already;
    }

    private List<LockStatus> locks(Arguments in) {
        Locks locks = with(Service.LOCKS).locks();
        String prefix = in.text("prefix");
        int limit = in.number("limit", 100);
        // A page begins after a name, so the lock whose name is the prefix needs a read of its own.
        boolean first = prefix.compareTo(in.text("after")) > 0;
        return Stream.concat(
                        first ? locks.status(prefix).stream() : Stream.empty(),
                        locks.list(first ? prefix : in.text("after"), limit).stream())
                .filter(lock -> lock.name().startsWith(prefix))
                .limit(limit)
                .toList();
    }

    private void revoke(Arguments in) {
        String token = in.text("fencingToken").strip();
        LockService locks = (LockService) with(Service.LOCKS).locks();
        if (!token.matches("[1-8]?\\d{1,18}") || !locks.revoke(in.text("name"), Long.parseLong(token))) {
            throw new Rejection(
                    404,
                    "the lock '" + Names.shown(in.text("name"), 80) + "' has no holder with the token '"
                            + Names.shown(token, 40) + "': list the locks for their tokens");
        }
    }

    private List<Route> topicRoutes() {
        return List.of(
                Route.list(Operation.TOPICS, TopicStatus.class, _ -> topics().list()),
                Route.list(Operation.STREAMS, ChannelStatus.class, _ -> topics().channels()),
                Route.change(
                        Operation.TOPICS_SEEK, in -> topics().seek(in.text("topic"), in.text("consumer"), offset(in))),
                Route.change(
                        Operation.TOPICS_DELETE_CONSUMER,
                        in -> topics().deleteConsumer(in.text("topic"), in.text("consumer"))));
    }

    private static long offset(Arguments in) {
        String text = in.text("offset").strip();
        if (!text.matches("\\d{1,18}")) {
            throw new Rejection(400, "'" + Names.shown(text, 40) + "' is not an offset: use a number from 0");
        }
        return Long.parseLong(text);
    }

    private Topics topics() {
        return with(Service.TOPICS).topics();
    }

    private List<Route> deadLetters() {
        return List.of(
                Route.list(Operation.DEAD_LETTERS, StoredMessage.class, this::messages),
                Route.change(
                        Operation.DEAD_LETTERS_REQUEUE, in -> found(entities().requeue(in.text("id")), in)),
                Route.change(Operation.DEAD_LETTERS_DROP, in -> found(entities().drop(in.text("id"), state(in)), in)));
    }

    private List<StoredMessage> messages(Arguments in) {
        return MessageSecrets.withheld(
                entities(),
                CauseFilter.of(in)
                        .letters(
                                in,
                                (after, limit) -> entities().messages(state(in), after, limit),
                                StoredMessage::messageId,
                                StoredMessage::failure));
    }

    private List<Route> entityStates() {
        return List.of(
                Route.list(
                        Operation.ENTITIES_STATES,
                        SavedState.class,
                        in -> entities().largestStates(in.text("shard"), in.number("limit", 100))),
                Route.list(
                        Operation.ENTITIES_LIST,
                        SavedState.class,
                        in -> new EntityInspection(entities())
                                .list(in.text("type"), in.text("after"), in.number("limit", 100))),
                Route.of(
                        Operation.ENTITIES_STATE,
                        EntityInspection.Shown.class,
                        in -> new EntityInspection(entities())
                                .state(in.text("type"), in.text("id"))
                                .orElseThrow(() -> noState(in))),
                Route.change(Operation.ENTITIES_DELETE_STATE, in -> {
                    if (!entities().deleteState(in.text("type"), in.text("id"))) {
                        throw noState(in);
                    }
                }));
    }

    private static Rejection noState(Arguments in) {
        return new Rejection(
                404,
                in.text("type") + " '" + in.text("id")
                        + "' has no saved state: list the states for their types and ids");
    }

    private static StoredMessage.State state(Arguments in) {
        return in.choice("state", StoredMessage.State.class).orElse(StoredMessage.State.DEAD);
    }

    private static void found(boolean found, Arguments in) {
        if (!found) {
            throw new Rejection(
                    404,
                    "there is no " + (state(in) == StoredMessage.State.DEAD ? "dead letter" : state(in) + " message")
                            + " '" + Names.shown(in.text("id"), 80) + "': list them for their ids");
        }
    }

    private ClusterSchedules schedules() {
        return with(Service.LOCKS).schedules();
    }

    private ClusterEntities entities() {
        return with(Service.ENTITIES).entities();
    }

    private Services with(Service service) {
        if (!services.runs(service)) {
            throw new Rejection(
                    404,
                    "node '" + services.node().id() + "' does not run the service '"
                            + service.name().toLowerCase(Locale.ROOT)
                            + "': the application does not use it, or the node is a witness");
        }
        return services;
    }
}
