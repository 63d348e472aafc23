package io.muster.codes;

/** The codes of problems in an application's classes that deployment only logs. */
public final class DeploymentWarnings {
    public static final String ASYNCHRONOUS_WRITE = "MUSTER-1014";
    public static final String UNORDERED_INTERCEPTOR = "MUSTER-1017";
    public static final String ANNOTATION_OVERRIDDEN = "MUSTER-1020";
    public static final String NONDETERMINISM = "MUSTER-1122";
    public static final String WRITE_NOT_REPLICATED = "MUSTER-1127";
    public static final String LOCAL_DEPENDENCY = "MUSTER-1128";
    public static final String THROW_AFTER_CHANGE = "MUSTER-1133";
    public static final String WRITE_AT_START = "MUSTER-1136";
    public static final String VALUE_NOT_STORABLE = "MUSTER-1137";
    public static final String UNKNOWN_CALL = "MUSTER-1138";
    public static final String INTERCEPTOR_IN_WRITE = "MUSTER-1142";
    public static final String RETRIED_WRITE = "MUSTER-1143";
    public static final String CACHED_READ = "MUSTER-1144";
    public static final String LIVENESS_NEEDS_QUORUM = "MUSTER-1145";
    public static final String MIXED_ZONES = "MUSTER-1150";
    public static final String EAGER_WRITE = "MUSTER-1151";
    public static final String TRANSIENT_NOT_COPIED = "MUSTER-1152";
    public static final String ENQUEUE_IN_TRANSACTION = "MUSTER-1160";
    public static final String WRITE_BESIDE_SQL = "MUSTER-1163";
    public static final String EXCEPTION_NOT_WHOLE = "MUSTER-1204";
    public static final String RECORD_READS_CLOCK = "MUSTER-1209";
    public static final String NOT_ANALYZED = "MUSTER-1415";
    public static final String EVENT_IN_WRITE = "MUSTER-1601";
    public static final String ARGUMENT_NOT_SENDABLE = "MUSTER-1605";
    public static final String APPLY_BATCH_WITHOUT_RESTORE = "MUSTER-1606";
    public static final String MEMBER_FEATURE_ON_CLIENT = "MUSTER-1608";
    public static final String QUARKUS_SCHEDULED = "MUSTER-1615";
    public static final String SCHEDULE_CALLED = "MUSTER-1619";
    public static final String UNKNOWN_ENTITY_PROPERTY = "MUSTER-1639";
    public static final String JPA_ENTITY = "MUSTER-1680";

    private DeploymentWarnings() {}
}
