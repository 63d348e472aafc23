package io.muster.node.telemetry;

/** The name of the logger that all packages of the node runtime share. */
public final class NodeLogger {
    /** The logger name. Users configure it, so it does not follow the package of the class that logs. */
    public static final String NAME = "io.muster.node";

    private NodeLogger() {}
}
