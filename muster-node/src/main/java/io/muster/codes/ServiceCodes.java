package io.muster.codes;

/** The codes of the services and the management API. */
public final class ServiceCodes {
    // Management
    public static final String UNAUTHENTICATED = "MUSTER-0770";
    public static final String FORBIDDEN = "MUSTER-0771";
    public static final String BAD_REQUEST = "MUSTER-0772";
    public static final String TOO_MANY_REQUESTS = "MUSTER-0773";
    public static final String NO_RESPONSE = "MUSTER-0774";
    public static final String RESTART_STOPPED = "MUSTER-0775";
    public static final String SERVER_FAILED = "MUSTER-0776";
    public static final String TOKENS_INVALID = "MUSTER-0777";
    public static final String SERVER_CANNOT_LISTEN = "MUSTER-0778";
    public static final String WEBHOOK_FAILED = "MUSTER-0779";
    public static final String VIEW_MAY_BE_STALE = "MUSTER-0954";
    public static final String WORKFLOW_CODE_ABSENT = "MUSTER-0961";
    public static final String NO_SUCH_SIGNAL = "MUSTER-0962";
    public static final String JSON_MISMATCH = "MUSTER-0963";
    public static final String REQUEST_REFUSED = "MUSTER-0964";
    public static final String REQUEST_UNANSWERED = "MUSTER-0965";
    public static final String FILTER_MISSING = "MUSTER-0966";

    // Locks, singletons and schedules
    public static final String NOT_ENABLED = "MUSTER-0801";
    public static final String OTHER_PERMITS = "MUSTER-0802";
    public static final String NO_LEASE = "MUSTER-0803";
    public static final String LOCKS_LOST = "MUSTER-0804";
    public static final String NO_SUCH_TASK = "MUSTER-0805";
    public static final String SINGLETON_FAILED = "MUSTER-0806";
    public static final String RUN_FAILED = "MUSTER-0807";
    public static final String NO_CANDIDATE = "MUSTER-0808";
    public static final String SKIPPED_AFTER_RECOVERY = "MUSTER-0809";
    public static final String TASK_NOT_REMOVED = "MUSTER-0811";
    public static final String OTHER_PERIOD = "MUSTER-0812";
    public static final String HOLD_PASSED_ON = "MUSTER-0815";
    public static final String NUMERIC_WEEKDAY = "MUSTER-0816";
    public static final String SCHEDULE_RESTARTED = "MUSTER-0817";
    public static final String EXPIRY_CLEARED = "MUSTER-0818";
    public static final String LOAD_NOT_STORED = "MUSTER-0819";

    // Collections
    public static final String OTHER_COLLECTION = "MUSTER-0830";
    public static final String VALUE_MISMATCH = "MUSTER-0831";
    public static final String UPDATE_CONTENDED = "MUSTER-0832";
    public static final String OTHER_KEY_COMPONENTS = "MUSTER-0833";
    public static final String WATCHER_FAILED = "MUSTER-0834";
    public static final String LATCH_WITHOUT_COUNT = "MUSTER-0835";
    public static final String OTHER_PARTIES = "MUSTER-0836";
    public static final String BARRIER_NOT_LEFT = "MUSTER-0837";
    public static final String RESTRICTED = "MUSTER-0838";
    public static final String TOO_MANY_RESTRICTIONS = "MUSTER-0839";

    // Shards and entities
    public static final String OTHER_SHARD_COUNT = "MUSTER-0850";
    public static final String NO_SUCH_SHARD_GROUP = "MUSTER-0851";
    public static final String SHARDS_WITHOUT_LEADER = "MUSTER-0852";
    public static final String MAILBOX_FULL = "MUSTER-0854";
    public static final String DEAD_LETTER = "MUSTER-0855";
    public static final String ENTITY_CODE_ABSENT = "MUSTER-0856";
    public static final String CALL_NOT_ALLOWED = "MUSTER-0857";
    public static final String CALL_NOT_DELIVERED = "MUSTER-0858";
    public static final String NO_REPLY = "MUSTER-0859";
    public static final String ENTITY_THREW = "MUSTER-0860";
    public static final String CALL_CANCELLED = "MUSTER-0861";
    public static final String CYCLE_CALL_WITHDRAWN = "MUSTER-0863";
    public static final String CYCLE_CALL_BEGUN = "MUSTER-0864";
    public static final String RELAY_STALLED = "MUSTER-0868";
    public static final String SHARD_NEARLY_FULL = "MUSTER-0869";
    public static final String ENTITY_BUSY = "MUSTER-0872";
    public static final String CONTEXT_UNUSABLE = "MUSTER-0873";

    // SQL steps
    public static final String SQL_STEP_REPEATED = "MUSTER-0865";
    public static final String CONNECTION_MISUSED = "MUSTER-0866";
    public static final String EFFECT_INDEX_MISSING = "MUSTER-0867";
    public static final String OTHER_OPERATION_IN_ROW = "MUSTER-0870";
    public static final String DATABASE_UNSUPPORTED = "MUSTER-0874";
    public static final String TABLE_MISSING = "MUSTER-0875";
    public static final String DATA_SOURCE_WITHOUT_JTA = "MUSTER-0876";
    public static final String MARKED_FOR_ROLLBACK = "MUSTER-0877";
    public static final String STEP_RAN_TOO_OFTEN = "MUSTER-0980";
    public static final String SCHEMA_CHANGED = "MUSTER-0981";
    public static final String SQL_OF_LOST_EXECUTION = "MUSTER-0982";
    public static final String SQL_AHEAD = "MUSTER-0983";
    public static final String SQL_AHEAD_INCOMPLETE = "MUSTER-0984";
    public static final String SQL_AHEAD_FAILED = "MUSTER-0985";
    public static final String SQL_OF_OTHER_CLUSTERS = "MUSTER-0986";

    // Workflows
    public static final String NO_SUCH_EXECUTION = "MUSTER-0880";
    public static final String OTHER_INPUT = "MUSTER-0881";
    public static final String EXECUTION_ENDED = "MUSTER-0882";
    public static final String WORKFLOW_MISUSE = "MUSTER-0883";
    public static final String INVALID_VALUE = "MUSTER-0884";
    public static final String WORKFLOW_FAILED = "MUSTER-0885";
    public static final String CALL_IN_WORKFLOW_CODE = "MUSTER-0886";
    public static final String PARKED = "MUSTER-0887";
    public static final String JOURNAL_HALF_FULL = "MUSTER-0888";
    public static final String NOT_VERIFIED = "MUSTER-0889";
    public static final String ENGINE_MISSING = "MUSTER-0890";
    public static final String TEMPORAL_FAILED = "MUSTER-0891";
    public static final String ATTEMPT_FAILED = "MUSTER-0892";
    public static final String EXECUTION_FAILED = "MUSTER-0893";
    public static final String SIGNAL_SET_ASIDE = "MUSTER-0894";
    public static final String SIGNALS_UNREAD = "MUSTER-0895";
    public static final String SLOW_WORKFLOW_CODE = "MUSTER-0896";
    public static final String CANCELLATION_CAUGHT = "MUSTER-0897";
    public static final String ARGUMENTS_CHANGED = "MUSTER-0898";
    public static final String CHILD_LOST = "MUSTER-0899";
    public static final String TEMPORAL_CREDENTIALS = "MUSTER-0900";
    public static final String REPAIR_REFUSED = "MUSTER-0901";
    public static final String NOT_ON_TEMPORAL = "MUSTER-0902";
    public static final String ATTEMPT_GIVEN_UP = "MUSTER-0903";
    public static final String ENDED_WITHOUT_ANSWER = "MUSTER-0904";
    public static final String THREAD_ABANDONED = "MUSTER-0905";
    public static final String HISTORY_EVICTED = "MUSTER-0987";
    public static final String BUDGET_USED_UP = "MUSTER-0988";

    // Jobs, queues and stored schedules
    public static final String NO_SUCH_QUEUE = "MUSTER-0910";
    public static final String NO_SUCH_JOB = "MUSTER-0911";
    public static final String JOB_CODE_ABSENT = "MUSTER-0912";
    public static final String NO_SUCH_SCHEDULE = "MUSTER-0913";
    public static final String QUEUE_CONFLICT = "MUSTER-0914";
    public static final String QUEUE_UNDECLARED = "MUSTER-0915";
    public static final String OCCURRENCES_MISSED = "MUSTER-0916";
    public static final String OTHER_BACKFILL = "MUSTER-0917";
    public static final String BULK_START_UNFINISHED = "MUSTER-0918";
    public static final String TIME_IGNORED = "MUSTER-0919";

    // Outbox
    public static final String NO_TRANSACTION = "MUSTER-0920";
    public static final String NO_OUTBOX_DATABASE = "MUSTER-0921";
    public static final String OUTBOX_SQL_FAILED = "MUSTER-0922";
    public static final String TOO_MANY_ROWS = "MUSTER-0923";
    public static final String ROW_DEAD_LETTER = "MUSTER-0924";
    public static final String ROW_IN_DOUBT = "MUSTER-0925";
    public static final String CALL_IN_TRANSACTION = "MUSTER-0926";
    public static final String ROW_UNREADABLE = "MUSTER-0927";
    public static final String SECOND_DATA_SOURCE = "MUSTER-0928";
    public static final String WRITE_JOB_IN_DOUBT = "MUSTER-0929";

    // Topics
    public static final String OTHER_MESSAGE_TYPE = "MUSTER-0945";
    public static final String NO_SUCH_TOPIC = "MUSTER-0946";
    public static final String BEYOND_RETENTION = "MUSTER-0947";
    public static final String MESSAGE_MISMATCH = "MUSTER-0948";
    public static final String CONSUMER_FAILED = "MUSTER-0949";
    public static final String MESSAGES_TRIMMED = "MUSTER-0950";
    public static final String SUBSCRIBER_CUT_OFF = "MUSTER-0951";
    public static final String EVENT_NOT_ENCODABLE = "MUSTER-0952";
    public static final String EVENTS_REFUSED = "MUSTER-0953";
    public static final String REQUESTED_START_REFUSED = "MUSTER-0959";
    public static final String SUBSCRIPTION_CLOSED = "MUSTER-0955";
    public static final String NOTHING_SENT = "MUSTER-0956";
    public static final String PRODUCER_EXISTS = "MUSTER-0957";
    public static final String STREAM_CALLBACK_FAILED = "MUSTER-0958";

    // Work from other builds
    public static final String WAITS_FOR_OTHER_CODE = "MUSTER-0970";
    public static final String VALUE_OF_NEWER_BUILD = "MUSTER-0971";
    public static final String DEFINITIONS_FILE_FAILED = "MUSTER-0972";
    public static final String MESSAGES_SKIPPED = "MUSTER-0973";

    // Work that needs attention
    public static final String COUNT_NEAR_LIMIT = "MUSTER-0989";
    public static final String WORK_STUCK = "MUSTER-0991";
    public static final String FAILURE_DROPPED = "MUSTER-0992";
    public static final String COMPENSATIONS_SKIPPED = "MUSTER-0993";
    public static final String BUDGET_WARNING = "MUSTER-0994";
    public static final String HEAP_TOO_SMALL = "MUSTER-0995";
    public static final String HEAP_NEARLY_FULL = "MUSTER-0879";

    // Stored names
    public static final String STORED_NAME_CHANGED = "MUSTER-0979";

    // Clients
    public static final String TRANSIENT_TOPIC_ON_CLIENT = "MUSTER-0974";
    public static final String ROUTE_ON_CLIENT = "MUSTER-0996";
    public static final String WORK_DECLARED_ON_CLIENT = "MUSTER-0997";
    public static final String TRANSIENT_CONSUMER_ON_CLIENT = "MUSTER-0998";

    private ServiceCodes() {}
}
