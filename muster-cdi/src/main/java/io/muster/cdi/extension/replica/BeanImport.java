package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.StateField;
import io.muster.codec.view.FieldImport;
import io.muster.codec.view.FieldMerge;
import io.muster.codec.view.LineOutcome;
import io.muster.codec.view.StateObject;
import io.muster.inspect.Rewindable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command that merges lines of an export into a field of a bean, without a write of the application.
 *
 * <pre>
 * command   = [bean name, "@import", bin arguments]
 * arguments = [str stored id of the field, bool overwrite, [bin entry of FieldImport, ...]]
 * result    = a letter for the outcome of each line, or "!" and the class of an exception of the field, or "@" and
 *             the class of one of the bean's own methods
 * </pre>
 */
record BeanImport(String bean, String field, boolean overwrite, List<byte[]> lines) {
    static final String ID = Rewindable.IMPORT;

    private static final String FAILED = "!";
    private static final String REJECTED = "@";

    /** Returns the importer of a bean, or null if a batch hook would miss the changes. */
    static StateObject.@Nullable Importer importerOf(ReplicatedBean<?> bean) {
        return bean.batchHook() != null ? null : new Encoder(bean.name(), bean.own() != null);
    }

    private record Encoder(String bean, boolean copiesState) implements StateObject.Importer {
        @Override
        public byte[] command(StateField field, boolean overwrite, List<byte[]> entries) {
            return Packer.pack(out -> {
                out.tuple(3);
                out.string(bean);
                out.string(ID);
                out.binary(Packer.pack(arguments -> {
                    arguments.tuple(3);
                    arguments.string(field.storedId());
                    arguments.bool(overwrite);
                    arguments.tuple(entries.size());
                    entries.forEach(arguments::binary);
                }));
            });
        }

        @Override
        public List<LineOutcome> outcomes(byte[] result) {
            String text = new String(result, StandardCharsets.UTF_8);
            if (text.startsWith(FAILED)) {
                throw new IllegalArgumentException("a field of " + bean + " has refused one of the lines with "
                        + text.substring(1) + ", and has taken those before it. Remove a null key or value, and give"
                        + " an array all its elements");
            } else if (text.startsWith(REJECTED)) {
                throw new IllegalArgumentException(bean + " could not be saved and restored with these lines ("
                        + text.substring(1) + "), so it has not taken them. Put first the fields on which its @Restore"
                        + " method relies, or pass the lines to a write with 'beans call'");
            }
            return LineOutcome.parse(text);
        }
    }

    /** Returns whether a command is an import. It reads only the length of the bean's name. */
    static boolean is(byte[] command) {
        int at = command.length < 3 ? 0 : command[1] == (byte) 0xd9 ? 3 + (command[2] & 0xff) : 2 + (command[1] & 0x1f);
        if (at + 1 >= command.length || command[at + 1] != '@') {
            return false;
        }
        try {
            return CommandTable.name(command).endsWith("." + ID);
        } catch (MalformedValueException e) {
            return false;
        }
    }

    static BeanImport decode(byte[] command) {
        Unpacker in = new Unpacker(command);
        in.tuple(3);
        String bean = in.string();
        in.skip();
        Unpacker arguments = new Unpacker(in.binary());
        arguments.tuple(3);
        String field = arguments.string();
        boolean overwrite = arguments.bool();
        List<byte[]> lines = new ArrayList<>();
        for (int left = arguments.array(); left > 0; left--) {
            lines.add(arguments.binary());
        }
        return new BeanImport(bean, field, overwrite, lines);
    }

    /** Returns the bean, or throws {@link IllegalStateException} if this build lacks it. */
    ReplicatedBean<?> target(List<ReplicatedBean<?>> beans) {
        return beans.stream()
                .filter(each -> each.name().equals(bean))
                .findFirst()
                .orElseThrow(() -> unreadable(null));
    }

    /** Converts the lines, or throws {@link IllegalStateException} if the classes of this build do not fit. */
    FieldMerge convert(LiveState fields) {
        StateField known = fields.find(field);
        if (known == null) {
            throw unreadable(null);
        }
        try {
            return new FieldImport(known).parse(lines);
        } catch (MalformedValueException e) {
            throw unreadable(e);
        }
    }

    private IllegalStateException unreadable(@Nullable Exception cause) {
        return new IllegalStateException(
                "the log has an import into " + field + " that this build cannot read: deploy the build that wrote it",
                cause);
    }

    /**
     * Applies this import, and returns the result of the command. The bean then has the derived data of a restart. An
     * import that makes the bean's own methods fail is taken back, because no snapshot could be loaded after it.
     */
    byte[] apply(ReplicatedBean<?> target, Object instance, BeanGroupState state) {
        FieldMerge merge = convert(state.fieldsOf(target));
        Rollback undo = state.newRollback();
        // The methods may fail already, after the very write that is being undone. A rollback would then fail too.
        boolean guarded = target.own() != null && failureOf(() -> state.onImported(target)) == null;
        String result = guarded ? failureOf(() -> undo.include(target)) : null;
        if (result == null) {
            result = merge(merge, instance);
            String failure = failureOf(() -> state.onImported(target));
            if (guarded && failure != null) {
                undo.restore();
                result = failure;
            }
        }
        return result.getBytes(StandardCharsets.UTF_8);
    }

    /** Runs code of the bean, and returns the result that reports its exception, or null. */
    private static @Nullable String failureOf(Runnable code) {
        try {
            code.run();
            return null;
        } catch (RuntimeException e) {
            return REJECTED + e.getClass().getName();
        }
    }

    private String merge(FieldMerge merge, Object instance) {
        try {
            FieldMerge.Plan plan = merge.plan(instance, overwrite);
            plan.change().run();
            return LineOutcome.letters(plan.outcomes());
        } catch (RuntimeException e) {
            return FAILED + e.getClass().getName();
        }
    }
}
