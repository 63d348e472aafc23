package io.muster.testing.release;

import io.muster.ApplyContext;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.Codecs;
import io.muster.codec.CommandSchema;
import io.muster.codec.StoredTypes;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** A total, to which each command adds its one byte. The edition decides what is wrong with it. */
final class Till implements HandlerTraits.Provider, ApplicationCode {
    /** An amount at which each edition but {@code FIXED} fails. */
    static final int COUPON = 7;

    /** An amount that the editions with a reach of 1 do not know. */
    static final int NEW = 9;

    /** An amount whose result does not show the total. */
    static final int SILENT = 11;

    enum Edition {
        FIRST(1),
        REBUILT(1),
        MIGRATING(1),
        /** Doubles each amount, which its outline does not show. */
        DOUBLING(1),
        EXTENDED(2),
        FIXED(3),
        /** Reports the loss of one field, and of another from a total of 10. */
        FORGETFUL(1),
        /** Loses the odd unit of a total that it loads, as a set loses an element that has become equal to another. */
        MERGING(4);

        final long reach;

        Edition(long reach) {
            this.reach = reach;
        }
    }

    final List<Integer> unpublished = new ArrayList<>();
    private HandlerTraits traits;
    private final Edition edition;
    int total;

    Till(Edition edition) {
        this.edition = edition;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        if (command[0] == COUPON && edition != Edition.FIXED) {
            return new byte[] {1, 0};
        }
        total += command[0] * (edition == Edition.DOUBLING ? 2 : 1);
        unpublished.add(total);
        return command[0] == SILENT ? new byte[1] : new byte[] {0, (byte) total};
    }

    @Override
    public boolean isFailure(byte[] result) {
        return result[0] == 1;
    }

    @Override
    public String describe(byte[] command) {
        return "pay";
    }

    @Override
    public String unknownPart(byte[] command) {
        return command[0] == NEW && edition.reach == 1 ? "this amount" : null;
    }

    @Override
    public void discardReplay() {
        unpublished.clear();
    }

    @Override
    public long digest() {
        return total;
    }

    @Override
    public String unsavable() {
        return null;
    }

    @Override
    public void save(OutputStream out) throws IOException {
        out.write(total);
    }

    @Override
    public void load(InputStream in) throws IOException {
        total = in.readAllBytes()[0];
    }

    @Override
    public long fingerprint() {
        return edition.name().hashCode();
    }

    @Override
    public String migration() {
        return edition == Edition.MIGRATING ? "refund" : null;
    }

    @Override
    public List<String> adopt(Load load, ApplyContext context) throws IOException {
        load.run();
        total += context != null && migration() != null ? 50 : 0;
        if (edition == Edition.MERGING && total % 2 == 1) {
            total--;
            return List.of("elements of Till.total");
        }
        if (edition == Edition.FORGETFUL) {
            return total < 10 ? List.of("Till.notes") : List.of("Till.note", "Till.notes");
        }
        return List.of();
    }

    @Override
    public void passed(long index, boolean notifies) {}

    @Override
    public HandlerTraits traits() {
        if (traits == null) {
            traits = HandlerTraits.NONE.with(this, build());
        }
        return traits;
    }

    private ApplicationBuild build() {
        StoredTypes none = StoredTypes.of(new TreeMap<>());
        CodeOutline.Operation all = new CodeOutline.Operation(true, "", 0, edition.reach, List.of(), List.of());
        return new ApplicationBuild(
                this::fingerprint,
                CommandSchema.of(new Codecs().of(Integer.class, "amount")),
                () -> new CodeOutline(none, none, none, new TreeMap<>(Map.of("", all)), new TreeSet<>()),
                _ -> {});
    }
}
