package io.muster.apply.handler;

import io.muster.ApplyContext;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The base of every wrapper of a command handler. It passes on each call and all {@link HandlerTraits}. */
public abstract class ForwardingHandler implements HandlerTraits.Provider {
    private final CommandHandler handler;

    /** Wraps a handler. */
    protected ForwardingHandler(CommandHandler handler) {
        this.handler = handler;
    }

    /** Returns the outermost handler of a class among a handler and those that it wraps, or null. */
    public static <T extends CommandHandler> @Nullable T find(CommandHandler outer, Class<T> type) {
        if (type.isInstance(outer)) {
            return type.cast(outer);
        }
        return outer instanceof ForwardingHandler wrapper ? find(wrapper.handler, type) : null;
    }

    @Override
    public HandlerTraits traits() {
        return HandlerTraits.of(handler);
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        return handler.apply(command, context);
    }

    @Override
    public void batchApplied(long first, long last, long term) {
        handler.batchApplied(first, last, term);
    }

    @Override
    public void opened(long lastIndex, long lastTerm) {
        handler.opened(lastIndex, lastTerm);
    }

    @Override
    public void backupPending(boolean pending) {
        handler.backupPending(pending);
    }

    @Override
    public byte[] identity(byte[] command) {
        return handler.identity(command);
    }

    @Override
    public @Nullable String fault(byte[] command) {
        return handler.fault(command);
    }

    @Override
    public Set<Integer> commands() {
        return handler.commands();
    }

    @Override
    public int number(byte[] command) {
        return handler.number(command);
    }

    @Override
    public boolean hasApplied(int number) {
        return handler.hasApplied(number);
    }

    @Override
    public long digest() {
        return handler.digest();
    }

    @Override
    public SortedMap<String, Long> digests() {
        return handler.digests();
    }

    @Override
    public @Nullable String unsavable() {
        return handler.unsavable();
    }

    @Override
    public void save(OutputStream out) throws IOException {
        handler.save(out);
    }

    @Override
    public void load(InputStream in) throws IOException {
        handler.load(in);
    }

    @Override
    public @Nullable StateWriter freeze() {
        return handler.freeze();
    }

    @Override
    public String describe(byte[] command) {
        return handler.describe(command);
    }

    @Override
    public @Nullable String showCommand(byte[] command) {
        return handler.showCommand(command);
    }

    @Override
    public @Nullable String showState(String prefix, int limit) {
        return handler.showState(prefix, limit);
    }

    @Override
    public long release() {
        return handler.release();
    }

    @Override
    public String lastCommand() {
        return handler.lastCommand();
    }

    @Override
    public long comparedDigest() {
        return handler.comparedDigest();
    }
}
