package io.muster.service.internal.operations;

import static io.muster.service.internal.operations.Declaration.Role.ADMIN;
import static io.muster.service.internal.operations.Declaration.Role.OPERATOR;
import static io.muster.service.internal.operations.Declaration.change;
import static io.muster.service.internal.operations.Declaration.read;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the management API. The routes, their roles, the OpenAPI description, the client's requests and the
 * plain verbs of the command line all follow from these declarations.
 */
@SuppressWarnings("ImmutableEnumChecker") // a declaration is immutable
public enum Operation {
    PLACEMENT(read("placement", "", "Shows which nodes hold which shards.")),
    PLACEMENT_DRAIN(change("placement/drain", "node!", "Starts to move all shards off a member, until it restarts.")
            .needs(OPERATOR)
            .verb("%s gives its shards away; 'muster placement' shows the progress")),
    PLACEMENT_RESUME(change("placement/resume", "node!", "Lets a drained member take shards again.")
            .needs(OPERATOR)
            .verb("%s takes shards")),
    NODE(read("node", "", "Describes this node and all its groups.")),
    PROBLEMS(read("problems", "", "Lists what needs an operator, the most urgent first. It needs no quorum.")),
    WORK(read("work", "", "Counts the waiting, running and failed work, every ten seconds of the last half hour.")),
    HEAP(read("heap", "", "Tells how full the heap of the members is, and what holds it.")),
    MEMBERS(read("members", "group", "Lists the members as the leader sees them, if it is reachable.")),
    LOAD(read("load", "", "Lists the write and commit counters of the members that answer.")),
    MEMBERS_ADD(change(
                    "members/add",
                    "id! address! learner",
                    "Adds a node to all groups; unless it is to stay a learner, it votes once it has caught up.")
            .needs(OPERATOR)),
    MEMBERS_PROMOTE(change("members/promote", "id!", "Makes a learner a voter in all groups.")
            .needs(OPERATOR)),
    MEMBERS_DEMOTE(change("members/demote", "id!", "Makes a voter a learner in all groups.")
            .needs(OPERATOR)),
    MEMBERS_REMOVE(
            change("members/remove", "id!", "Removes a member from all groups.").needs(OPERATOR)),
    MEMBERS_DRAIN(change("members/drain", "id!", "Like drain, for any member.").needs(OPERATOR)),
    MEMBERS_RESUME(change("members/resume", "id!", "Gives a drained member its configured shard weight, or 1.")
            .needs(OPERATOR)),
    LEADERSHIP_TRANSFER(
            change("leadership/transfer", "group to", "Moves a group's leadership to a voter, by default the best.")
                    .needs(OPERATOR)),
    DRAIN(change("drain", "node", "Moves all leaderships away from this node, and sets its shard weight to 0.")
            .needs(OPERATOR)),
    SHARDS(read("shards", "", "Lists the shards.")),
    SHARDS_WEIGHT(change("shards/weight", "weight! node", "Sets this node's shard weight until it restarts.")
            .needs(OPERATOR)),
    LABELS(change("labels", "labels node", "Replaces this node's labels, separated by commas, until it restarts.")
            .needs(OPERATOR)),
    SNAPSHOT(change("snapshot", "group", "Takes a snapshot of one group, or of all, on this node.")
            .needs(OPERATOR)),
    STATE_ADOPT(change(
            "state/adopt", "id! group", "Replaces the state of a group's other replicas with that of one node.")),
    WRITE_VOID(change(
            "write/void",
            "index! group",
            "Voids the write at which a group has stopped, although it may have been answered.")),
    CLOCK_ACCEPT(change(
            "clock/accept", "", "Declares the present clocks to be right, and ends the effects of a wrong one.")),
    RESUME(change("resume", "", "Lets a cluster that was restored from a backup run its work.")),
    ERASE(change(
            "erase", "", "Removes deleted values from the files of all members, and names what still holds them.")),
    LOG_COMPACT(change(
                    "log/compact",
                    "group node",
                    "Takes snapshots and removes their entries from this node's log; returns each first index.")
            .needs(OPERATOR)),
    BACKUP(change("backup", "description", "Streams a backup of all groups.")),
    RELEASES(read("releases", "", "Lists the groups that muster.release covers, with each member's release.")),
    RELEASES_SWITCH(change("releases/switch", "group", "Lets a switch begin whose pause may outlast the write timeout.")
            .needs(OPERATOR)),
    RELEASES_ACCEPT_LOSS(change(
            "releases/accept-loss", "group", "Accepts the loss that a trial, or a dry run of force, has listed.")),
    RELEASES_ACCEPT_FIELD_LOSS(change(
            "releases/accept-field-loss",
            "",
            "Lets the services discard the listed fields, which no member's build has, and returns their names.")),
    RELEASES_FORCE(change(
            "releases/force",
            "group confirm",
            "Lists the writes that this node would apply again with its own code; applies them if confirm"
                    + " names the next release.")),
    LOG(read("log", "group from limit", "Lists entries of this node's log, by default the last ones.")
            .needs(ADMIN)),
    STATE(read("state", "group prefix limit", "Shows an excerpt of this node's replica.")
            .needs(ADMIN)),
    STATE_DIGEST(read("state/digest", "group", "Hashes the whole state of this node's replica, while its writes wait.")
            .needs(ADMIN)),
    METRICS(read("metrics", "", "Returns this node's metrics by name.")),
    HEALTH(read("health", "", "Answers 200 if this node is live and ready, and 503 otherwise.")),
    BEANS(read("beans", "group local", "Lists the beans with the types and sizes of their fields.")
            .needs(ADMIN)),
    BEANS_ENTRIES(read(
                    "beans/entries",
                    "bean! field! offset limit group local",
                    "Lists a page of the entries of a bean's field.")
            .needs(ADMIN)),
    BEANS_ENTRY(read(
                    "beans/entry",
                    "bean! field! key group local",
                    "Looks up one key of a bean's field; the page is empty if the key is absent.")
            .needs(ADMIN)),
    BEANS_WRITES(
            read("beans/writes", "bean! group", "Lists the writes of a bean.").needs(ADMIN)),
    BEANS_CALL(change(
            "beans/call",
            "bean! method! group idempotencyKey! input lines dryRun",
            "Runs a write with an array of arguments; needs muster.management.allow-writes.")),
    COLLECTIONS(read("collections", "after limit local", "Lists the collections that have entries, by name.")
            .needs(ADMIN)),
    COLLECTIONS_ENTRIES(
            read("collections/entries", "name! offset limit local", "Lists a page of the entries of a collection.")
                    .needs(ADMIN)),
    COLLECTIONS_ENTRY(read(
                    "collections/entry",
                    "name! key local",
                    "Looks up one key of a collection; the page is empty if the key is absent.")
            .needs(ADMIN)),
    COLLECTIONS_PUT(change(
            "collections/put",
            "name! ifAbsent idempotencyKey! input! dryRun",
            "Puts an object with key and value into a map or set; needs muster.management.allow-writes.")),
    COLLECTIONS_REMOVE(change(
            "collections/remove",
            "name! idempotencyKey! input!",
            "Removes the key of an object from a map or set; needs muster.management.allow-writes.")),
    EXPORT(change(
            "export",
            "unmasked local bean group collection entity",
            "Streams all beans, collections and entity states as JSON Lines, or only the named ones.")),
    IMPORT(change(
            "import",
            "overwrite idempotencyKey! input lines dryRun planned begins ends",
            "Merges lines of an export into beans, collections and entities; needs muster.management.allow-writes.")),
    HISTORY(read("history", "", "Shows the earliest moment to which this node can rewind each group.")),
    BEANS_HISTORY(read(
                    "beans/history",
                    "bean! group method text since before oldestFirst from limit key",
                    "Lists the retained writes of a bean or collection, with sensitive values masked.")
            .needs(ADMIN)),
    REWIND(change(
            "rewind",
            "at! bean group unmasked",
            "Streams a bean, a collection or a group as it was at a time or an index; changes nothing.")),
    CONFIG(read("config", "", "Lists this node's configuration with sources; secrets are masked.")),
    EVENTS_RECENT(read("events/recent", "after type", "Lists this node's last 1,024 events.")),
    EVENTS(read("events", "after type", "Streams this node's events for a minute; honors Last-Event-ID.")),
    OPENAPI(read("openapi.json", "", "Returns this description.")),
    LOCKS(read("locks", "after limit prefix", "Lists the held locks, semaphores and elections by name.")),
    LOCKS_REVOKE(
            change("locks/revoke", "name! fencingToken!", "Ends one hold on a lock, so that its next waiter gets it.")
                    .verb("the hold on %s with token %s has ended")),
    SINGLETONS(read("singletons", "", "Lists the running singletons.")),
    TASKS(read("tasks", "", "Lists the singletons, schedules and durable consumers, also those that no node runs.")),
    TASKS_FORGET(change("tasks/forget", "kind! name!", "Removes a singleton or schedule that no node declares.")),
    SCHEDULES(read("schedules", "", "Lists the schedules.")),
    SCHEDULES_RECORDS(read("schedules/records", "name!", "Returns the last 100 records of a schedule.")),
    SCHEDULES_PAUSE(change("schedules/pause", "name!", "Pauses a schedule.").verb("%s is paused")),
    SCHEDULES_RESUME(
            change("schedules/resume", "name!", "Ends the pause of a schedule.").verb("%s is active")),
    SCHEDULES_DELETE(change("schedules/delete", "name!", "Removes a schedule until a node registers it again.")
            .verb("%s is deleted")),
    SCHEDULES_TRIGGER(change("schedules/trigger", "name!", "Requests one run.").verb("a run of %s is requested")),
    TOPICS(read("topics", "", "Lists the durable topics with their consumers.")),
    STREAMS(read("streams", "", "Lists this node's ends of the channels of transient topics.")),
    TOPICS_SEEK(change("topics/seek", "topic! consumer! offset!", "Moves the checkpoint of a consumer.")),
    TOPICS_DELETE_CONSUMER(
            change("topics/delete-consumer", "topic! consumer!", "Deletes the checkpoint of a consumer.")),
    DEAD_LETTERS(read(
            "dead-letters", "state after limit cause", "Lists dead letters, or the stored messages in another state.")),
    DEAD_LETTERS_REQUEUE(change("dead-letters/requeue", "id!", "Delivers a dead letter again.")
            .verb("%s is queued")),
    DEAD_LETTERS_DROP(
            change("dead-letters/drop", "id! state", "Deletes a dead letter, or a stored message in another state.")),
    ENTITIES_STATES(read("entities/states", "shard limit", "Lists the largest saved states of entities.")),
    ENTITIES_LIST(read("entities/list", "type! after limit", "Lists the entities of a type that have a state, by id.")
            .needs(ADMIN)),
    ENTITIES_STATE(
            read("entities/state", "type! id!", "Shows the saved state of an entity, with sensitive values masked.")
                    .needs(ADMIN)),
    ENTITIES_DELETE_STATE(
            change("entities/delete-state", "type! id!", "Deletes the saved state of an entity permanently.")
                    .verb("the state of %s %s is deleted")),
    WORKFLOWS(read("workflows", "type state prefix after limit", "Lists executions by type and key.")),
    WORKFLOWS_SEARCH(read(
            "workflows/search",
            Declaration.FILTER + " cause withoutJobs",
            "Lists executions, the latest start first.")),
    WORKFLOWS_COUNTS(read("workflows/counts", "", "Counts the executions by type and state.")),
    WORKFLOWS_TYPES(
            read("workflows/types", "", "Lists this node's workflows, with the types of their inputs and signals.")),
    WORKFLOWS_EXECUTION(read(
            "workflows/execution", "type! key!", "Describes an execution; an administrator also gets its values.")),
    WORKFLOWS_PARENT(read(
            "workflows/parent",
            "type! key! after",
            "Searches for the parent of a child. Repeat it with the cursor until that is empty.")),
    WORKFLOWS_HISTORY(read(
            "workflows/history",
            "type! key!",
            "Lists the steps of an execution, the replaced ones first; an administrator also gets values.")),
    WORKFLOWS_RETRY_PREVIEW(read(
            "workflows/retry-preview",
            "type! key! slot anew",
            "Lists the recorded steps that a retry would run again.")),
    WORKFLOWS_PUBLISHED(read(
            "workflows/published", "type! key!", "Returns the published values by name. They are null for a monitor.")),
    WORKFLOWS_EXPORT(change(
            "workflows/export", "type! key!", "Returns the history for a replay in a test, with no value masked.")),
    WORKFLOWS_CANCEL(change("workflows/cancel", "type! key! runId", "Cancels an execution; its compensations run.")),
    WORKFLOWS_TERMINATE(
            change("workflows/terminate", "type! key! reason runId", "Ends an execution without compensations.")),
    WORKFLOWS_RESUME(change("workflows/resume", "type! key! runId", "Replays a parked execution.")
            .verb("the execution is resumed")),
    WORKFLOWS_RETRY(change(
            "workflows/retry",
            "type! key! slot anew runId",
            "Continues a failed or parked execution from its failed step, or from a slot.")),
    WORKFLOWS_RESTART(
            change("workflows/restart", "type! key! runId", "Runs a closed or parked execution again from the top.")
                    .verb("the execution is restarted")),
    WORKFLOWS_DELETE(
            change("workflows/delete", "type! key! runId", "Deletes a closed execution, so that its key is free.")),
    WORKFLOWS_APPLY(change(
            "workflows/apply",
            "action! dryRun all cause " + Declaration.FILTER + " withoutJobs targets",
            "Retries, cancels, terminates or deletes the executions on one page of a search, or those targets of a"
                    + " dry run that still match.")),
    WORKFLOWS_START(change(
            "workflows/start",
            "type! key! " + Declaration.START + " signal value valueType idempotencyKey",
            "Starts an execution. With a signal, it signals an open execution instead, if there is one.")),
    WORKFLOWS_SIGNAL(change("workflows/signal", Declaration.MESSAGE, "Sends a signal.")),
    WORKFLOWS_REQUEST(change("workflows/request", Declaration.MESSAGE, "Sends a request, and waits for its answer.")),
    JOBS(read("jobs", "", "Lists the kinds of jobs, with their numbers.")),
    JOBS_SEARCH(read(
            "jobs/search",
            "text key cause " + Declaration.FILTER,
            "Lists jobs, the latest first. Only an administrator gets arguments, and may search by a text in them.")),
    JOBS_MISSING(read("jobs/missing", "", "Describes the open or scheduled jobs whose code this node lacks.")),
    JOBS_ENQUEUE(
            change("jobs/enqueue", "type! key " + Declaration.START, "Enqueues a job, by default under a new key.")),
    QUEUES(read("queues", "", "Lists the queues.")),
    QUEUES_STATUS(read("queues/status", "name!", "Describes a queue.")),
    QUEUES_LIMITS(change(
            "queues/limits",
            "name! create " + Declaration.LIMITS,
            "Changes the given limits of a queue, and keeps the others. With create, the queue may be new.")),
    QUEUES_RESET(
            change("queues/reset", "name!", "Returns to the configured limits.").verb("the limits of %s are reset")),
    QUEUES_PAUSE(change("queues/pause", "name!", "Stops granting slots.").verb("%s is paused")),
    QUEUES_RESUME(change("queues/resume", "name!", "Ends the pause of a queue.").verb("%s is active")),
    QUEUES_DELETE(change("queues/delete", "name!", "Removes a queue that has no work.")
            .verb("%s is deleted")),
    STORED_SCHEDULES(read("stored-schedules", "prefix after limit", "Lists the stored schedules by name.")),
    STORED_SCHEDULES_STATUS(read("stored-schedules/status", "name!", "Describes a stored schedule.")),
    STORED_SCHEDULES_PUT(change(
            "stored-schedules/put",
            "name! type! " + Declaration.TIMES + " " + Declaration.OCCURRENCE,
            "Creates or replaces a stored schedule.")),
    STORED_SCHEDULES_RESCHEDULE(change(
            "stored-schedules/reschedule",
            "name! " + Declaration.TIMES,
            "Changes the given times, and keeps the rest.")),
    STORED_SCHEDULES_PAUSE(change("stored-schedules/pause", "name!", "Stops starting occurrences.")
            .verb("%s is paused")),
    STORED_SCHEDULES_RESUME(change("stored-schedules/resume", "name!", "Ends the pause of a stored schedule.")
            .verb("%s is active")),
    STORED_SCHEDULES_TRIGGER(
            change("stored-schedules/trigger", "name!", "Starts an occurrence now, unless it would overlap.")
                    .verb("an occurrence of %s has started")),
    STORED_SCHEDULES_BACKFILL(
            change("stored-schedules/backfill", "name! from! to!", "Starts the occurrences of a past period.")),
    STORED_SCHEDULES_CANCEL_BACKFILL(change("stored-schedules/cancel-backfill", "name!", "Ends a backfill.")
            .verb("the backfill of %s has ended")),
    STORED_SCHEDULES_DELETE(
            change("stored-schedules/delete", "name!", "Removes a stored schedule; its executions continue.")
                    .verb("%s is deleted")),
    OUTBOX_DEAD_LETTERS(read(
            "outbox/dead-letters", "after limit cause", "Lists the rows of the outbox that the cluster has refused.")),
    OUTBOX_RETRY(change("outbox/retry", "id!", "Relays a dead letter of the outbox again.")
            .verb("%s is due")),
    OUTBOX_DROP(change(
                    "outbox/drop",
                    "id!",
                    "Deletes a dead letter of the outbox, and releases the later rows of its transaction.")
            .verb("%s is deleted")),
    SQL_AHEAD(read(
            "sql/ahead",
            "after limit",
            "Lists the executions and entities whose SQL steps have committed after the restored backup.")),
    SQL_AHEAD_DISMISS(change(
            "sql/ahead/dismiss",
            "id!",
            "Removes one such entry or all, so that a new execution with its key runs its SQL steps."));

    private final Declaration declaration;

    /** A request for an operation. {@code arguments} alternates names and values. Null values are not sent. */
    public record Call(Declaration operation, List<@Nullable Object> arguments) {}

    Operation(Declaration declaration) {
        this.declaration = declaration;
    }

    /** Returns what this operation is. */
    public Declaration declaration() {
        return declaration;
    }

    /** Returns a request with values for the first parameters, in the order of their declaration. */
    public Call with(@Nullable Object... values) {
        List<@Nullable Object> arguments = new ArrayList<>();
        for (int i = 0; i < values.length; i++) {
            arguments.add(declaration.parameters().get(i).replace("!", ""));
            arguments.add(values[i]);
        }
        return new Call(declaration, arguments);
    }

    /** Returns a request whose arguments are given as alternating names and values. */
    public Call named(@Nullable Object... arguments) {
        return new Call(declaration, Arrays.asList(arguments));
    }
}
