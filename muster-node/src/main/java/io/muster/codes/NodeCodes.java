package io.muster.codes;

/** The codes of the node. Those of closed connections are declared by {@code DisconnectReason}. */
public final class NodeCodes {
    // Calls
    public static final String NOT_LEADER = "MUSTER-0101";
    public static final String NO_QUORUM = "MUSTER-0102";
    public static final String NOT_READY = "MUSTER-0103";
    public static final String OVERLOADED = "MUSTER-0104";
    public static final String COMMAND_TIMEOUT = "MUSTER-0105";
    public static final String CALL_INTERRUPTED = "MUSTER-0106";
    public static final String SESSION_EXPIRED = "MUSTER-0107";
    public static final String READ_TIMEOUT = "MUSTER-0108";
    public static final String STALE_READ = "MUSTER-0109";
    public static final String IDEMPOTENCY_CONFLICT = "MUSTER-0110";
    public static final String COMMAND_REJECTED = "MUSTER-0111";
    public static final String APPLICATION_FAILED = "MUSTER-0112";
    public static final String BAD_SESSION = "MUSTER-0113";
    public static final String REENTRANT_CALL = "MUSTER-0114";
    public static final String ALREADY_APPLIED = "MUSTER-0118";
    public static final String WRITE_WITHOUT_KEY = "MUSTER-0119";
    public static final String MALFORMED_KEY = "MUSTER-0121";

    // Storage
    public static final String DISK_FULL = "MUSTER-0201";
    public static final String LOG_FAILED = "MUSTER-0202";
    public static final String LOG_DAMAGED = "MUSTER-0203";
    public static final String NO_SNAPSHOT = "MUSTER-0204";
    public static final String DISK_NEARLY_FULL = "MUSTER-0205";
    public static final String GROUP_WITHOUT_BEANS = "MUSTER-0206";
    public static final String RESOURCE_EXHAUSTED = "MUSTER-0207";
    public static final String SLOW_DISK = "MUSTER-0208";
    public static final String DISK_ERROR = "MUSTER-0209";
    public static final String GROUP_SUPERSEDED = "MUSTER-0210";

    // Connections
    public static final String CONFIGURATION_DIFFERS = "MUSTER-0340";
    public static final String CANNOT_ACCEPT = "MUSTER-0341";
    public static final String CANNOT_LISTEN = "MUSTER-0390";

    // Applying writes
    public static final String APPLY_HALTED = "MUSTER-0402";
    public static final String GROUP_STOPPED = "MUSTER-0403";
    public static final String WRITE_VOIDED = "MUSTER-0404";
    public static final String VOIDED_WRITE_REPEATED = "MUSTER-0405";

    // Members, releases and replicas
    public static final String MEMBERSHIP_UNCHANGED = "MUSTER-0601";
    public static final String PEER_LIST_DIFFERS = "MUSTER-0602";
    public static final String NOT_A_MEMBER = "MUSTER-0603";
    public static final String AWAITING_READMISSION = "MUSTER-0604";
    public static final String NO_ELIGIBLE_LEADER = "MUSTER-0605";
    public static final String CLUSTER_RECOVERED = "MUSTER-0606";
    public static final String NO_SUCH_GROUP = "MUSTER-0607";
    public static final String DIVERGED = "MUSTER-0608";
    public static final String STANDBY = "MUSTER-0610";
    public static final String TRIAL_FAILED = "MUSTER-0611";
    public static final String SWITCH_WAITS = "MUSTER-0612";
    public static final String RELEASES_NOT_IN_FORCE = "MUSTER-0613";
    public static final String RELEASE_COMMAND_REFUSED = "MUSTER-0614";
    public static final String LASTING_STANDBY = "MUSTER-0615";
    public static final String STATE_MOVED = "MUSTER-0616";
    public static final String WRITES_NOT_CHECKED = "MUSTER-0620";
    public static final String REPLAYED_BY_CHANGED_CODE = "MUSTER-0621";
    public static final String VALUES_LEFT_OUT = "MUSTER-0622";
    public static final String STATE_NOT_ADOPTED = "MUSTER-0623";
    public static final String WRITE_NOT_VOIDED = "MUSTER-0650";
    public static final String CLIENT_WITH_GROUP_KINDS = "MUSTER-0651";
    public static final String READ_ON_CLIENT = "MUSTER-0652";
    public static final String CLUSTER_REPLACED = "MUSTER-0653";
    public static final String ADMINISTRATION_ON_CLIENT = "MUSTER-0654";
    public static final String TEMPORARY_MEMBER_STAYS = "MUSTER-0656";
    public static final String TEMPORARY_MEMBER_RUNS = "MUSTER-0657";
    public static final String STOP_DELAYED = "MUSTER-0658";
    public static final String ROLLOUT_HELD = "MUSTER-0659";
    public static final String SNAPSHOTS_FAIL = "MUSTER-0660";
    public static final String RESTORE_WOULD_DIFFER = "MUSTER-0661";
    public static final String SNAPSHOT_STOPS_CALLS = "MUSTER-0662";
    public static final String BEAN_NOT_EXPORTED = "MUSTER-0670";
    public static final String HISTORY_UNAVAILABLE = "MUSTER-0675";
    public static final String HISTORY_SHORTENED = "MUSTER-0676";

    // Events and requests
    public static final String EVENTS_DROPPED = "MUSTER-0701";
    public static final String REQUEST_FAILED = "MUSTER-0710";
    public static final String CLOCK_DIFFERS = "MUSTER-0711";
    public static final String EVENT_LOOP_BLOCKED = "MUSTER-0712";

    // Security and discovery
    public static final String PORT_UNPROTECTED = "MUSTER-0720";
    public static final String CREDENTIALS_UNUSABLE = "MUSTER-0721";
    public static final String CREDENTIALS_NOT_RELOADED = "MUSTER-0722";
    public static final String CERTIFICATE_EXPIRES = "MUSTER-0723";
    public static final String TICKETS_UNUSABLE = "MUSTER-0724";
    public static final String FILE_NOT_RELOADED = "MUSTER-0725";
    public static final String TICKET_NOT_VALID = "MUSTER-0726";
    public static final String AUTHENTICATOR_FAILED = "MUSTER-0727";
    public static final String DISCOVERY_FAILED = "MUSTER-0730";
    public static final String TICKETS_NOT_ENFORCED = "MUSTER-0731";
    public static final String DISCOVERY_UNUSABLE = "MUSTER-0732";

    // Snapshots and backups
    public static final String BACKUP_FAILED = "MUSTER-0750";
    public static final String BACKUP_DAMAGED = "MUSTER-0751";
    public static final String BACKUP_REFUSED = "MUSTER-0752";
    public static final String DIFFERENT_BACKUPS = "MUSTER-0753";
    public static final String BACKUP_NOT_RESTORED = "MUSTER-0754";
    public static final String BACKUP_TARGET_FAILED = "MUSTER-0755";
    public static final String STATE_NOT_SHOWN = "MUSTER-0756";
    public static final String SNAPSHOTS_UNCOMPRESSED = "MUSTER-0757";
    public static final String COPY_PAUSED = "MUSTER-0758";

    // Placement of shards
    public static final String NOT_PLACEABLE = "MUSTER-0930";
    public static final String MEMBER_WITHOUT_PLACEMENT = "MUSTER-0931";
    public static final String PLACEMENT_MISMATCH = "MUSTER-0932";
    public static final String RECOVERY_LACKS_SHARDS = "MUSTER-0933";
    public static final String NODE_HOLDS_SHARDS = "MUSTER-0934";
    public static final String SHARD_READ_TIMEOUT = "MUSTER-0935";
    public static final String NO_NODE_FOR_REPLICA = "MUSTER-0936";
    public static final String SHARD_LOST_MAJORITY = "MUSTER-0937";
    public static final String SLOW_MOVE = "MUSTER-0938";

    // Deployment as a whole, and faults of Muster
    public static final String DEPLOYMENT_REJECTED = "MUSTER-1000";
    public static final String BROKEN_INVARIANT = "MUSTER-9001";
    public static final String THREAD_FAILED = "MUSTER-9002";
    public static final String THREAD_STUCK = "MUSTER-9003";

    private NodeCodes() {}
}
