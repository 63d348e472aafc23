package io.muster.service.entity.internal;

import io.muster.CommandRejectedException;
import io.muster.MusterConfig;
import io.muster.codec.TypeCodec;
import io.muster.codec.view.Secrets;
import io.muster.codes.ServiceCodes;
import io.muster.duty.ExponentialBackoff;
import io.muster.scope.AcceptedWork;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.Replies;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.internal.sql.SqlOperation;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.internal.sql.StepOwner;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.sharding.internal.ShardLeader;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** One delivery of a persisted call, up to the entry that records its outcome. */
final class Delivery implements Activation.Job {
    /**
     * How long calls are held after the entity's state was unreadable. Then a call tries again, because an operator may
     * have reset the state.
     */
    private static final Duration STATE_RECHECK = Duration.ofMinutes(10);

    /** The prefix of the keys of entity calls in the SQL table {@code muster_effect}. The message id follows it. */
    static final String SQL_PREFIX = "e/";

    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(500), 1.5, Duration.ofSeconds(10));

    private final EntityWorker worker;
    private final ShardLeader<Inboxes, InboxCommand, Inboxes.Receipt> leader;
    private final Activation entity;
    private final Inboxes.Message message;
    private final RpcMethod method;
    private @Nullable EntityRun lastTurn;

    /** The decoded arguments for the first turn. A method may change them, so a further turn decodes its own. */
    private @Nullable Object @Nullable [] decoded;

    Delivery(EntityWorker worker, Activation entity, Inboxes.Message message, RpcMethod method) {
        this.worker = worker;
        this.leader = worker.leader();
        this.entity = entity;
        this.message = message;
        this.method = method;
    }

    String messageId() {
        return message.id();
    }

    @Override
    public void run() throws InterruptedException {
        try {
            decoded = method.requireWhole(
                    worker.registry().waiting().builds(), message.call().arguments());
        } catch (Unreadable newer) {
            worker.hold(entity, newer);
            return;
        }
        Activation.UnreadableState known = entity.unreadableState;
        if (known != null
                && worker.registry().waiting().builds().stillRefuses(known.reason())
                && Waits.left(worker.host(), known.recheckAt()).isPositive()) {
            // Holds the call, because it would only repeat its work up to the point where it fails to read the state.
            worker.hold(entity, known.reason());
            return;
        }
        Optional<ShardLeader.Permit> admitted = message.token() == leader.token()
                ? Optional.of(() -> {})
                : leader.admit(
                        message.id(), worker.track(entity), entity.address().id());
        if (admitted.isEmpty()) {
            record(InboxCommand.Failed.dead(
                    message.id(), ShardLeader.ATTEMPTS_MAX + " deliveries during which the JVM ended"));
            return;
        }
        InboxCommand outcome;
        try {
            outcome = method.rpc().sql() ? withSql() : plain();
        } finally {
            admitted.get().close();
        }
        Unreadable unreadable = lastTurn == null ? null : lastTurn.unreadable();
        entity.unreadableState = unreadable == null
                ? null
                : new Activation.UnreadableState(unreadable, Waits.deadline(worker.host(), STATE_RECHECK));
        if (unreadable != null) {
            entity.outdate();
            worker.hold(entity, unreadable);
            return;
        }
        try {
            record(outcome);
        } catch (CommandRejectedException tooLarge) {
            record(
                    outcome instanceof InboxCommand.Failed failed
                            ? new InboxCommand.Failed(failed.id(), Names.shown(failed.failure(), 150), failed.backoff())
                            : failed(tooLarge));
        }
    }

    private void record(InboxCommand outcome) throws InterruptedException {
        leader.write(outcome);
        String result = "done";
        if (outcome instanceof InboxCommand.Failed failed) {
            result = failed.isDead() ? "dead" : "failed";
            if (failed.isDead()) {
                Driver.LOG.log(
                        Level.ERROR,
                        ServiceCodes.DEAD_LETTER + " " + this + " is a dead letter after " + failed.failure());
            }
        }
        worker.count(entity, result);
    }

    private EntityRun newTurn() throws InterruptedException {
        if (!leader.active()) {
            throw new InterruptedException();
        }
        lastTurn = new EntityRun(worker, entity, message, message.id(), message.call());
        return lastTurn;
    }

    private InboxCommand.Done invoke(EntityRun turn) throws Exception {
        @Nullable Object[] arguments = decoded;
        decoded = null;
        OverloadWait overload = leader.newWait(
                WorkKind.ENTITY_CALL,
                "entity " + entity.address().type(),
                () -> leader.read(inboxes -> inboxes.message(message.id()) == null));
        return AcceptedWork.run(
                null,
                () -> overload.cover(() -> {
                    Object result = entity.invoke(method, message.call().arguments(), arguments);
                    return withNested(turn.done(method.encodeResult(result)), turn);
                }));
    }

    /**
     * Adds the ids of the turn's nested calls to {@code done}, so that their replies can be removed early. The ids are
     * left out if the command would become too large, because recording the outcome matters more.
     */
    private InboxCommand.Done withNested(InboxCommand.Done done, @Nullable EntityRun turn) {
        List<String> nested = turn == null ? null : turn.nested();
        if (nested == null) {
            return done;
        }
        try {
            leader.requireFits(done.withNested(nested));
            return done.withNested(nested);
        } catch (CommandRejectedException tooLarge) {
            return done;
        }
    }

    private InboxCommand plain() throws InterruptedException {
        EntityRun turn = newTurn();
        EntityRun.Ending<InboxCommand.Done> ending = turn.attempt(() -> invoke(turn));
        return ending.failure() == null ? Objects.requireNonNull(ending.value()) : threw(ending.failure());
    }

    private InboxCommand withSql() throws InterruptedException {
        TypeCodec<InboxCommand> codec = Inboxes.PART.commands();
        SqlSteps.Step step = new SqlSteps.Step(
                leader.shard().name(),
                leader.token(),
                SQL_PREFIX + message.id(),
                MusterConfig.duration(method.rpc().sqlTimeout()),
                operation(),
                method.transactional(),
                null);
        while (true) {
            EntityRun turn = newTurn();
            SqlSteps.Result result = worker.sql().run(step, this::secrets, connection -> {
                turn.lend(connection);
                InboxCommand.Done done = turn.run(() -> invoke(turn));
                if (!leader.active()) {
                    // The method may have answered the interrupt by returning, with its work half done.
                    throw new InterruptedException("this node no longer leads the shard");
                }
                // The SQL must not take effect if the log would refuse its outcome.
                leader.requireFits(done);
                return Bytes.of(codec.encode(done));
            });
            if (result instanceof SqlSteps.Committed committed) {
                return Objects.requireNonNull(codec.decode(committed.result().array()));
            }
            if (result instanceof SqlSteps.Failed failed) {
                return threw(failed.cause());
            }
            if (result instanceof SqlSteps.Parked parked) {
                return InboxCommand.Failed.dead(message.id(), parked.reason());
            }
            worker.count(entity, "stalled");
            leader.node().host().sleep(Driver.IDLE);
        }
    }

    private SqlOperation operation() {
        Address to = entity.address();
        return new SqlOperation(
                SqlOperation.digest(to.type() + '\0' + to.id() + '\0' + method.name()),
                SqlOperation.digest(message.call().arguments(), leader.read(inboxes -> inboxes.state(to))),
                0,
                leader.recovery(),
                SqlOperation.Mode.CHECKED,
                new StepOwner(StepOwner.ENTITY, to.type(), to.id(), ""));
    }

    private InboxCommand threw(Throwable thrown) throws InterruptedException {
        if (lastTurn != null && lastTurn.unreadable() != null) {
            // A placeholder that run() does not record: the message waits for a newer build.
            return new InboxCommand.Failed(message.id(), "", 0);
        }
        // The shutdown itself may have caused the failure, so the next leader delivers the message again.
        if (!leader.active() || (leader.stopping() && !method.declares(thrown))) {
            throw new InterruptedException();
        }
        if (thrown instanceof CancellationException && lastTurn != null && lastTurn.cancelRequested()) {
            entity.outdate();
            if (!leader.accepting()) {
                throw new InterruptedException();
            }
            // The message was dropped, so this command changes no state. Returning it lets the thread run the waiting
            // calls.
            return new InboxCommand.Failed(message.id(), "cancelled", 0);
        }
        Throwable refusal = lastTurn == null ? null : lastTurn.refusedState();
        if (refusal != null) {
            return failed(refusal);
        }
        return method.declares(thrown)
                ? withNested(
                        new InboxCommand.Done(
                                message.id(), Replies.Kind.THREW, method.encodeFailure(thrown), null, List.of()),
                        lastTurn)
                : failed(
                        thrown instanceof InvocationTargetException && thrown.getCause() != null
                                ? thrown.getCause()
                                : thrown);
    }

    private List<String> secrets() {
        return entity.secrets(method, message.call().arguments());
    }

    private InboxCommand failed(Throwable thrown) {
        int delivery = message.failures() + 1;
        List<String> secrets = secrets();
        Level level = delivery == 1 ? Level.WARNING : Level.DEBUG;
        String line = ServiceCodes.ENTITY_THREW + " delivery " + delivery + " of " + this + " failed";
        UserFailures.log(level, line, thrown, secrets);
        if (entity.type().concurrency() == 1) {
            // Discards the entity's objects, because the failure may have left their fields half changed.
            entity.reset();
        }
        long backoff = BACKOFF.after(message.failures() + 1).toMillis();
        boolean dead = delivery >= entity.type().maxDeliveries() || wouldRepeatCycle(thrown);
        Activation.Waiting resumed = dead || lastTurn == null ? null : lastTurn.timedOutWait();
        worker.change(() -> entity.resumedWait = resumed);
        String failure = Names.shown(Secrets.masked(UserFailures.describe(thrown), secrets), 500);
        return dead
                ? InboxCommand.Failed.dead(message.id(), failure)
                : new InboxCommand.Failed(message.id(), failure, backoff);
    }

    /**
     * Returns whether the delivery has failed because of a cycle of calls that the next delivery would meet again. That
     * is the case while an entity waits for this message, or for one that is queued behind it.
     */
    private boolean wouldRepeatCycle(Throwable thrown) {
        if (!NestedWait.reportsCycle(thrown) && (lastTurn == null || !lastTurn.hasEndedCycle())) {
            return false;
        }
        return entity.type().concurrency() == 1
                ? leader.read(inboxes -> inboxes.holdsNestedCall(entity.address()))
                : !message.call().callers().isEmpty();
    }

    @Override
    public String toString() {
        return "message " + message.id() + " (" + method.name() + " of " + entity.address() + ")";
    }
}
