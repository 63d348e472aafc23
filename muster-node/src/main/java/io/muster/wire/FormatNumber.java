package io.muster.wire;

/**
 * The number by which a node tells its peers which entries, snapshots and requests it supports. Each release that adds
 * any of them raises it by one.
 *
 * <p>A node refuses members and clients below {@link #PREVIOUS}, so it uses everything up to that number without a
 * check. It uses what {@link #CURRENT} adds only once every member has announced that number, because an older node
 * would halt at an unknown entry and ignore an unknown mark. {@code PeerAdmission.olderMember} is that check.
 */
public final class FormatNumber {
    /** The number of this build. */
    public static final int CURRENT = 8;

    /** The number of the previous release, from which a cluster can roll to this build. */
    public static final int PREVIOUS = 7;

    /** The version of the previous release. */
    public static final String PREVIOUS_VERSION = "34d9aed3";

    private FormatNumber() {}
}
