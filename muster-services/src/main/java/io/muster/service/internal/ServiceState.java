package io.muster.service.internal;

import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.ServiceRules;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.view.Excerpt;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The command handler of a service group. A command is one byte for its level, followed by its MessagePack form.
 *
 * @param <C> the sealed type of the commands
 * @param <R> the sealed type of the replies
 */
public final class ServiceState<C, R> implements HandlerTraits.Provider, ServiceRules {
    private final HandlerTraits traits = HandlerTraits.NONE.with(this);
    private final String kind;
    private final ServiceLogic<C, R> logic;
    private final Tables tables;
    private final TypeCodec<C> commands;
    private final TypeCodec<R> replies;
    private volatile long publishedLevel;
    private volatile long publishedLead;
    private Class<?> lastCommand = Void.class;

    // The command that was last encoded for submission, which {@code fault} need not decode again. The field is not
    // synchronized, because a race only causes an unnecessary check.
    private byte @Nullable [] justEncoded;

    /**
     * Creates the handler. The command numbers derive from {@code kind}, so groups of one kind, such as all shards,
     * share them.
     */
    public ServiceState(String kind, Class<C> commandType, Class<R> replyType, ServiceLogic<C, R> logic) {
        this.kind = kind;
        this.logic = logic;
        this.tables = logic.tables();
        this.commands = ServiceCodecs.of(commandType);
        this.replies = ServiceCodecs.of(replyType);
    }

    byte[] encode(C command) {
        return encode(command, logic.level(command));
    }

    /** Encodes a command so that it raises the group to its floor. */
    byte[] encodeAtFloor(C command) {
        return encode(command, logic.floor());
    }

    /** Encodes a command so that it raises the group to the newest level. */
    byte[] encodeAtNewest(C command) {
        return encode(command, logic.level());
    }

    private byte[] encode(C command, int level) {
        try {
            return Packer.pack(out -> {
                out.integer(level);
                commands.write(out, command);
            });
        } catch (NotEncodableException e) {
            throw rejected(String.valueOf(e.getMessage()));
        }
    }

    /** Encodes a command that the caller submits next, unchanged. */
    byte[] encodeToSubmit(C command) {
        byte[] bytes = encode(command);
        justEncoded = bytes;
        return bytes;
    }

    R reply(CommandResult result) {
        return reply(result.bytes());
    }

    R reply(byte[] bytes) {
        return Objects.requireNonNull(replies.decode(bytes));
    }

    Tables tables() {
        return tables;
    }

    /** Returns the level that this replica has reached. Any thread may call it. */
    int appliedLevel() {
        return (int) Math.max(1, publishedLevel);
    }

    @Override
    public boolean isAtFloor() {
        return appliedLevel() >= logic.floor();
    }

    @Override
    public boolean raisesLevel(byte[] command) {
        return (number(command) & 0x7f) > appliedLevel();
    }

    @Override
    public HandlerTraits traits() {
        return traits;
    }

    @Override
    public boolean hasNewer() {
        return logic.level() > supportedLevel();
    }

    @Override
    public boolean isNewer(byte[] command) {
        return (number(command) & 0x7f) > supportedLevel();
    }

    /** Returns the level that all members are known to support. */
    private long supportedLevel() {
        return Math.max(logic.releasedLevel(), publishedLevel);
    }

    @Override
    public long clockLead() {
        return publishedLead;
    }

    private C decode(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        in.integer(1, logic.level());
        C command = commands.read(in);
        in.finish();
        if (command == null) {
            throw rejected("null is not a command");
        }
        return command;
    }

    private static CommandRejectedException rejected(String text) {
        return new CommandRejectedException(CommandRejectedException.Reason.NOT_ENCODABLE, text, null);
    }

    @Override
    public byte[] apply(byte[] bytes, ApplyContext context) {
        C command = decode(bytes);
        lastCommand = command.getClass();
        tables.reach(bytes[0]);
        if (bytes[0] > publishedLevel) {
            publishedLevel = bytes[0];
        }
        R reply = logic.apply(command, context);
        if (publishedLead != tables.clock().lead()) {
            publishedLead = tables.clock().lead();
        }
        if (tables.takeEarlierTimer()) {
            context.publish(Timers.Notice.EARLIER);
        }
        return replies.encode(reply);
    }

    @Override
    public byte[] identity(byte[] command) {
        try {
            C plain = logic.withoutContext(decode(command));
            return plain == null ? command : encode(plain);
        } catch (MalformedValueException | CommandRejectedException e) {
            // A malformed command is its own identity; apply() deals with it.
            return command;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the array that was encoded
    public @Nullable String fault(byte[] command) {
        if (command == justEncoded) {
            justEncoded = null;
            return null;
        }
        try {
            decode(command);
            return null;
        } catch (MalformedValueException | CommandRejectedException e) {
            return e.getMessage();
        }
    }

    @Override
    public Set<Integer> commands() {
        Set<Integer> numbers = new TreeSet<>();
        for (int level = 1; level <= logic.level(); level++) {
            numbers.add(numberOf(level));
        }
        return numbers;
    }

    private int numberOf(int level) {
        return (("muster-" + kind).hashCode() << 7) | level;
    }

    @Override
    public int number(byte[] command) {
        return command.length == 0 ? 0 : numberOf(command[0] & 0x7f);
    }

    /** Returns true, because {@link #isNewer} guards the commands of a service instead of their numbers. */
    @Override
    public boolean hasApplied(int number) {
        return true;
    }

    @Override
    public boolean isUrgent(byte[] command) {
        try {
            return logic.isUrgent(decode(command));
        } catch (MalformedValueException | CommandRejectedException e) {
            return false;
        }
    }

    @Override
    public boolean isRefusal(byte[] result) {
        try {
            return logic.isRefusal(reply(result));
        } catch (MalformedValueException unknown) {
            return true;
        }
    }

    @Override
    public long digest() {
        return tables.digest();
    }

    @Override
    public long release() {
        return logic.level();
    }

    @Override
    public String lastCommand() {
        return lastCommand.getSimpleName();
    }

    @Override
    public String describe(byte[] command) {
        return "a command of the service '" + kind + "' at level " + (number(command) & 0x7f);
    }

    @Override
    public @Nullable String unsavable() {
        return null;
    }

    @Override
    public StateWriter freeze() {
        return tables.freeze();
    }

    @Override
    public void save(OutputStream out) throws IOException {
        tables.freeze().write(out);
    }

    @Override
    public void load(InputStream in) {
        tables.load(in);
        publishedLead = tables.clock().lead();
        publishedLevel = tables.level();
        if (publishedLevel > logic.level()) {
            throw new IllegalStateException("the service '" + kind + "' has applied commands of level " + publishedLevel
                    + ", and this build supports " + logic.level() + ": deploy the newer version of Muster");
        }
    }

    @Override
    public String showCommand(byte[] command) {
        return Excerpt.ofCommand(commands, decode(command));
    }

    /** Returns {@link Rows#lastExpiry} of each table that has rows, by name. Call it within a read. */
    public Map<String, Long> lastExpiries() {
        return tables.lastExpiries();
    }

    @Override
    public String showState(String prefix, int limit) {
        Map<String, Long> sizes = tables.sizes();
        sizes.keySet().removeIf(name -> !name.startsWith(prefix));
        return Excerpt.json(sizes);
    }
}
