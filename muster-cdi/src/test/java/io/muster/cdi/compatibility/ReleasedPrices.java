package io.muster.cdi.compatibility;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.state.Precopy;
import io.muster.release.ApplicationCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A state machine with a fixed release, whose map is so large that a switch copies it in advance. The archives contain
 * the names of its classes and fields, so change none.
 */
final class ReleasedPrices implements HandlerTraits.Provider, ApplicationCode {
    static final int ITEMS = 20_000;

    final Prices prices = new Prices();
    private final TypedStateMachine typed = TypedStateMachine.of(prices);
    private final ApplicationCode code = typed.traits().code();
    private final String version;
    private final Runnable onPrecopy;
    private final Runnable onChanges;

    /** The command is a number of items, which all get that number as their price. */
    static final class Prices implements StateMachine<Integer, Void> {
        final Map<String, Integer> byItem = new TreeMap<>();

        @Override
        public Void apply(Integer count, ApplyContext context) {
            IntStream.range(0, count).forEach(item -> byItem.put("item " + item, count));
            return null;
        }

        @Override
        public String codeVersion() {
            return "1";
        }
    }

    /** Creates a handler that runs the actions when it has loaded a precopy, and the changes since that precopy. */
    ReleasedPrices(String version, Runnable onPrecopy, Runnable onChanges) {
        this.version = version;
        this.onPrecopy = onPrecopy;
        this.onChanges = onChanges;
    }

    void write(MusterNode node, int count) {
        var unused = node.group(MusterNode.DEFAULT_GROUP)
                .call(typed.encode(count), WriteOptions.of(ReleasedCluster.TIMEOUT));
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        return typed.apply(command, context);
    }

    @Override
    public String unsavable() {
        return null;
    }

    @Override
    public void save(OutputStream out) {
        typed.save(out);
    }

    @Override
    public void load(InputStream in) {
        typed.load(in);
    }

    @Override
    public HandlerTraits traits() {
        return HandlerTraits.NONE.with(this, typed.traits().build());
    }

    @Override
    public long fingerprint() {
        return version.hashCode();
    }

    @Override
    public String unknownPart(byte[] command) {
        return code.unknownPart(command);
    }

    @Override
    public List<String> adopt(Load load, ApplyContext context) throws IOException {
        return code.adopt(load, context);
    }

    @Override
    public Precopy precopy() {
        return code.precopy();
    }

    @Override
    public Precopy.Loaded loadPrecopy(InputStream in) throws IOException {
        Precopy.Loaded copy = code.loadPrecopy(in);
        onPrecopy.run();
        return load -> {
            copy.loadChanges(load);
            onChanges.run();
        };
    }

    @Override
    public void passed(long index, boolean notifies) {}
}
