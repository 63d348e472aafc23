package io.muster.service.outbox.internal;

import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of a row within its cluster.
 *
 * @param batch the id of the rows of one transaction
 * @param position its position among them
 */
record RowId(String batch, int position) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{32})-(\\d{1,9})");

    /**
     * Returns a new id of a batch. Ids sort by their time, which orders the transactions. The milliseconds come first,
     * as in the stored ids that have no microseconds.
     */
    static String newBatch(long micros) {
        UUID random = UUID.randomUUID();
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(micros / 1000, 12)
                + hex.toHexDigits(micros % 1000, 4)
                + hex.toHexDigits(random.getLeastSignificantBits());
    }

    static Optional<RowId> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new RowId(parts.group(1), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return batch + "-" + position;
    }
}
