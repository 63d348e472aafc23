package io.muster.codes;

/** The codes of problems in an application's classes that stop its deployment. */
public final class DeploymentErrors {
    // Bean classes
    public static final String NOT_A_PLAIN_CLASS = "MUSTER-1001";
    public static final String NO_BEAN_CONSTRUCTOR = "MUSTER-1002";
    public static final String WRONG_SCOPE = "MUSTER-1003";
    public static final String DUPLICATE_BEAN_NAME = "MUSTER-1004";
    public static final String SUBCLASS_IS_BEAN = "MUSTER-1005";
    public static final String SUBCLASSED_BY_CONTAINER = "MUSTER-1006";
    public static final String OBSERVER_OR_PRODUCER = "MUSTER-1007";
    public static final String DECORATED = "MUSTER-1008";
    public static final String PUBLIC_FIELD = "MUSTER-1009";
    public static final String OTHER_COMPONENT = "MUSTER-1010";
    public static final String INDIRECT_INJECTION = "MUSTER-1011";
    public static final String TRANSACTIONAL = "MUSTER-1012";
    public static final String GROUP_NAME = "MUSTER-1015";
    public static final String LATE_INTERCEPTOR = "MUSTER-1016";
    public static final String FALLBACK_METHOD = "MUSTER-1018";

    // Methods
    public static final String UNROUTED_CALL = "MUSTER-1019";
    public static final String ROLES_IGNORED = "MUSTER-1021";
    public static final String UNREACHABLE_WRITE = "MUSTER-1101";
    public static final String FINAL_METHOD = "MUSTER-1102";
    public static final String UNMARKED_OVERRIDE = "MUSTER-1103";
    public static final String READ_WRITES = "MUSTER-1105";
    public static final String READ_AND_WRITE = "MUSTER-1106";
    public static final String DUPLICATE_COMMAND_ID = "MUSTER-1107";
    public static final String LAZY_RESULT = "MUSTER-1108";
    public static final String BEAN_RESULT = "MUSTER-1109";
    public static final String DURATION = "MUSTER-1110";
    public static final String SNAPSHOT_METHODS = "MUSTER-1111";
    public static final String OTHER_GROUP = "MUSTER-1114";
    public static final String SEVERAL_LEVELS = "MUSTER-1117";
    public static final String SNAPSHOT_UNREADABLE = "MUSTER-1118";
    public static final String READ_CHANGES_STATE = "MUSTER-1120";
    public static final String NONDETERMINISTIC_STATE = "MUSTER-1121";
    public static final String STEREOTYPES_DIFFER = "MUSTER-1123";
    public static final String EXTENSION_MISSING = "MUSTER-1124";
    public static final String CLASS_ATTRIBUTE_ON_METHOD = "MUSTER-1125";
    public static final String NOT_DISCOVERED = "MUSTER-1126";
    public static final String DATA_OUTSIDE_STATE = "MUSTER-1129";
    public static final String CONFIG_PROPERTY = "MUSTER-1130";
    public static final String ARGUMENT_CHANGED = "MUSTER-1131";
    public static final String COPY_CHANGED = "MUSTER-1134";
    public static final String COMPARED_BY_IDENTITY = "MUSTER-1135";
    public static final String REQUEST_IN_WRITE = "MUSTER-1139";
    public static final String EFFECT_IN_WRITE = "MUSTER-1140";
    public static final String GUARD_SKIPPED = "MUSTER-1141";
    public static final String EVENT_SUBCLASS = "MUSTER-1146";
    public static final String CHANGE_OUTSIDE_WRITE = "MUSTER-1147";
    public static final String PASSWORD_IN_LOG = "MUSTER-1148";
    public static final String ROLLBACK_IGNORED = "MUSTER-1153";
    public static final String OBSERVER_WRITES = "MUSTER-1154";
    public static final String SECOND_WRITE = "MUSTER-1155";
    public static final String WRITE_BEYOND_KEY = "MUSTER-1156";
    public static final String NO_WRITE = "MUSTER-1157";
    public static final String NO_RESOURCE_METHOD = "MUSTER-1158";
    public static final String REQUEST_UNSEEN = "MUSTER-1159";
    public static final String DRAWN_KEY = "MUSTER-1161";
    public static final String READ_THEN_WRITE = "MUSTER-1162";
    public static final String APPLY_BATCH_SIGNATURE = "MUSTER-1602";
    public static final String APPLY_BATCH_WRITES = "MUSTER-1603";
    public static final String MIGRATION = "MUSTER-1604";
    public static final String ARGUMENT_ON_CLIENT = "MUSTER-1607";

    // Types
    public static final String SIGNATURE_NOT_ENCODABLE = "MUSTER-1201";
    public static final String FIELD_NOT_ENCODABLE = "MUSTER-1202";
    public static final String DUPLICATE_STORED_NAME = "MUSTER-1203";
    public static final String OPEN_TYPE = "MUSTER-1205";
    public static final String NO_VALUE_CONSTRUCTOR = "MUSTER-1206";
    public static final String NONDETERMINISTIC_CONSTANT = "MUSTER-1207";
    public static final String DUPLICATE_FIELD_ID = "MUSTER-1208";
    public static final String COMPARATOR_NOT_STORABLE = "MUSTER-1210";
    public static final String RECORD_EXPIRES = "MUSTER-1211";

    // Singletons, schedules, collections and topics
    public static final String NOT_A_SINGLETON_TASK = "MUSTER-1610";
    public static final String TASK_NAME = "MUSTER-1611";
    public static final String SCHEDULED_SIGNATURE = "MUSTER-1612";
    public static final String SCHEDULE_TIMES = "MUSTER-1613";
    public static final String ADOPTED_METHOD = "MUSTER-1614";
    public static final String SCHEDULE_READS_NODE = "MUSTER-1620";
    public static final String SCHEDULE_WITHOUT_ZONE = "MUSTER-1621";
    public static final String UNNAMED_COLLECTION = "MUSTER-1630";
    public static final String COLLECTION_DECLARATION = "MUSTER-1631";
    public static final String COLLECTION_TYPES_DIFFER = "MUSTER-1632";
    public static final String TOPIC_DECLARATION = "MUSTER-1635";

    // Entities
    public static final String ENTITY_OPTIONS = "MUSTER-1640";
    public static final String NO_RPC_INTERFACE = "MUSTER-1641";
    public static final String RPC_MISPLACED = "MUSTER-1642";
    public static final String DUPLICATE_RPC_NAME = "MUSTER-1643";
    public static final String RPC_SIGNATURE = "MUSTER-1644";
    public static final String RPC_NOT_ENCODABLE = "MUSTER-1645";
    public static final String ENTITY_SCOPE = "MUSTER-1646";
    public static final String IDLE_METHOD = "MUSTER-1647";
    public static final String ENTITY_INJECTION = "MUSTER-1648";
    public static final String ENTITY_SQL = "MUSTER-1649";

    // Workflows, jobs and the outbox
    public static final String WORKFLOW_CLASS = "MUSTER-1670";
    public static final String WORKFLOW_OPTIONS = "MUSTER-1671";
    public static final String ACTIVITY_OPTIONS = "MUSTER-1672";
    public static final String ACTIVITY_MISPLACED = "MUSTER-1673";
    public static final String ACTIVITY_SQL = "MUSTER-1674";
    public static final String NONDETERMINISTIC_WORKFLOW = "MUSTER-1675";
    public static final String JOB_MISPLACED = "MUSTER-1676";
    public static final String JOB_OPTIONS = "MUSTER-1677";
    public static final String OUTBOX_WITHOUT_DATABASE = "MUSTER-1680";

    private DeploymentErrors() {}
}
