package io.muster.temporal;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.workflow.internal.RecordedArguments;
import io.temporal.common.converter.DataConverterException;
import io.temporal.common.converter.EncodedValues;
import io.temporal.workflow.DynamicSignalHandler;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The unread signals of a run. Temporal runs one thread of a workflow at a time, so it needs no lock. */
final class Mailbox implements DynamicSignalHandler {
    private static final int KEYS_KEPT = 10_000;

    /** Temporal recognizes a repeated request only within one run. A repetition follows within seconds. */
    private static final int NONCES_KEPT = 1000;

    private final List<Stored.Signal> unread;
    private final LinkedHashSet<String> keys;
    private final LinkedHashSet<Long> nonces;
    private final @Nullable RecordedArguments recorded;
    private int resumptions;
    private int cancellations;

    Mailbox(Stored.Start start) {
        unread = new ArrayList<>(start.unread());
        keys = new LinkedHashSet<>(start.signalKeys());
        nonces = new LinkedHashSet<>(Objects.requireNonNullElse(start.nonces(), List.of()));
        recorded = start.recorded();
    }

    @Override
    public void handle(String name, EncodedValues arguments) {
        if (name.equals(Stored.RESUME)) {
            resumptions++;
        } else if (name.equals(Stored.CANCEL)) {
            cancellations++;
        } else if (name.equals(Stored.SIGNAL) && arguments.getSize() == 1) {
            try {
                add(Stored.decode(Stored.Signal.class, arguments.get(0, byte[].class)));
            } catch (MalformedValueException | DataConverterException e) {
                Driver.LOG.log(Level.WARNING, "a signal that Muster did not send is ignored", e);
            }
        }
    }

    private void add(Stored.Signal signal) {
        if (signal.key().isEmpty() ? signal.nonce() == 0 || nonces.add(signal.nonce()) : keys.add(signal.key())) {
            unread.add(signal);
        }
        if (keys.size() > KEYS_KEPT) {
            keys.removeFirst();
        }
        if (nonces.size() > NONCES_KEPT) {
            nonces.removeFirst();
        }
    }

    int resumptions() {
        return resumptions;
    }

    int cancellations() {
        return cancellations;
    }

    /** Returns the name of each unread signal. */
    List<String> names() {
        return unread.stream().map(Stored.Signal::name).toList();
    }

    boolean has(String name) {
        return unread.stream().anyMatch(signal -> signal.name().equals(name));
    }

    @Nullable
    Bytes take(String name) {
        for (int i = 0; i < unread.size(); i++) {
            if (unread.get(i).name().equals(name)) {
                return unread.remove(i).value();
            }
        }
        return null;
    }

    Stored.Start passOn(
            Stored.Origin next,
            Bytes input,
            boolean cancelRequested,
            Stored.@Nullable Told told,
            @Nullable Bytes secret) {
        return new Stored.Start(
                next,
                input,
                List.copyOf(unread),
                List.copyOf(keys),
                cancelRequested,
                recorded,
                List.copyOf(nonces),
                told,
                secret);
    }
}
