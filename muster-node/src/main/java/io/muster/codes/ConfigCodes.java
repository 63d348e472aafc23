package io.muster.codes;

/** The codes of problems with the configuration. */
public final class ConfigCodes {
    public static final String UNKNOWN_KEY = "MUSTER-1501";
    public static final String BAD_VALUE = "MUSTER-1502";
    public static final String SLOW_HEARTBEAT = "MUSTER-1503";
    public static final String NO_NODE_ID = "MUSTER-1504";
    public static final String BAD_PEERS = "MUSTER-1505";
    public static final String VOTERS_UNKNOWN = "MUSTER-1506";
    public static final String NOT_FOR_PRODUCTION = "MUSTER-1507";
    public static final String DATA_DIRECTORY = "MUSTER-1508";
    public static final String INCONSISTENT = "MUSTER-1509";
    public static final String QUESTIONABLE = "MUSTER-1510";
    public static final String SERVICE_LINK = "MUSTER-1511";
    public static final String CUSTOM_STORAGE = "MUSTER-1512";
    public static final String MISSING_MODULE = "MUSTER-1513";
    public static final String FINAL_FIELDS = "MUSTER-1514";
    public static final String PORT_CLOSED = "MUSTER-1520";
    public static final String NAME_NEEDED = "MUSTER-1521";

    private ConfigCodes() {}
}
