package io.muster.service.outbox.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.entity.internal.StoredTell;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.internal.Bytes;
import io.muster.service.topic.internal.StoredPublication;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.internal.StoredStart;
import java.util.Base64;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Rows outlast an upgrade, so the bytes here must decode in every later release. */
class EffectTest {
    private static final Bytes VALUE = Bytes.of(new byte[] {1});
    private static final SortedMap<String, String> CONTEXT = new TreeMap<>(Map.of("t", "a"));

    private static void assertStoredAs(RowAction expected, String stored) {
        assertEquals(expected, RowAction.CODEC.decode(Base64.getDecoder().decode(stored)));
    }

    @Test
    void theRowsOfTheFirstReleaseDecode() {
        var options = new StoredStart.Options(1, 2, 3, 4, CONTEXT, StartOptions.IfClosed.REFUSE, "q", "k", 5);
        assertStoredAs(
                new RowAction.Start("k", new StoredStart("w", 1, 2, true, VALUE, options, CONTEXT, 3, 0)),
                "kqVTdGFydIKja2V5oWulc3RhcnSIpHR5cGWhd6d2ZXJzaW9uAalyZXRlbnRpb24Co2pvYsOlaW5wdXTEAQGnb3B0"
                        + "aW9uc4mlZGVsYXkBp3N0YXJ0QXQCqXRpbWVMaW1pdAOoZGVhZGxpbmUEqmF0dHJpYnV0ZXOBoXShYahpZkNsb3Nl"
                        + "ZKZSRUZVU0WlcXVldWWhcahxdWV1ZUtleaFrqHByaW9yaXR5Badjb250ZXh0gaF0oWGlb3JkZXID");
        assertStoredAs(
                new RowAction.Signal("w", "k", "s", VALUE), "kqZTaWduYWyEpHR5cGWhd6NrZXmha6RuYW1loXOldmFsdWXEAQE=");
        assertStoredAs(
                new RowAction.Tell(new StoredTell("g", new Address("e", "i"), "m", VALUE, CONTEXT, "k", 1, 2)),
                "kqRUZWxsgaR0ZWxsiKpzaGFyZEdyb3VwoWeidG+CpHR5cGWhZaJpZKFppm1ldGhvZKFtqWFyZ3VtZW50c8QBAadj"
                        + "b250ZXh0gaF0oWGja2V5oWulZGVsYXkBqW5vdEJlZm9yZQI=");
        assertStoredAs(
                new RowAction.Publish(new StoredPublication("t", "String", VALUE)),
                "kqdQdWJsaXNogadtZXNzYWdlg6V0b3BpY6F0pHR5cGWmU3RyaW5npXZhbHVlxAEB");
    }
}
