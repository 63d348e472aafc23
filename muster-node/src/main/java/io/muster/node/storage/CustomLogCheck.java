package io.muster.node.storage;

import io.muster.DataDirectory;
import io.muster.DataDirectory.Finding;
import io.muster.DataDirectory.Meaning;
import io.muster.log.LogDamagedException;
import io.muster.log.LogFailedException;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.TermRuns;
import io.muster.spi.Storage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Verifies a custom log by reading every entry, because its storage format is unknown. */
final class CustomLogCheck {
    private static final long READ_BYTES = 1 << 20;

    private final LogStore log;
    private final String name;

    CustomLogCheck(LogStore log, Storage storage) {
        this.log = log;
        this.name = storage.getClass().getName();
    }

    /**
     * Reads every log entry, and adds to {@code findings} if one is damaged or unreadable. Returns, by group id, the
     * index that precedes the group's first stored entry.
     */
    Map<Integer, Long> check(List<Finding> findings) {
        Map<Integer, Long> bases = new TreeMap<>();
        for (int group : log.groups()) {
            bases.put(group, log.restored(group).terms().base().index());
            try {
                read(group, _ -> {});
            } catch (LogDamagedException e) {
                findings.add(new Finding(Meaning.LOST, e.file(), e.offset(), e.what()));
            } catch (LogFailedException e) {
                boolean damaged = e.getCause() instanceof LogDamagedException;
                findings.add(new Finding(
                        damaged ? Meaning.LOST : Meaning.BLOCKED,
                        e.file(),
                        e.offset(),
                        String.valueOf(e.getMessage())));
                break; // A damaged log refuses all further reads.
            }
        }
        return bases;
    }

    /** Passes a description of every log entry to the consumer, group by group. */
    void dump(Consumer<? super DataDirectory.Entry> each) {
        for (int group : log.groups()) {
            read(
                    group,
                    entry -> each.accept(new DataDirectory.Entry(
                            name,
                            0,
                            group,
                            entry.kind().name(),
                            entry.term(),
                            entry.index(),
                            entry.payload().size())));
        }
    }

    private void read(int group, Consumer<Entry> each) {
        TermRuns terms = log.restored(group).terms();
        long next = terms.base().index() + 1;
        while (next <= terms.lastIndex()) {
            List<Entry> some = log.read(group, next, terms.lastIndex(), READ_BYTES);
            if (some.isEmpty()) {
                throw new LogDamagedException(name, 0, 0, "entry " + next + " of group " + group + " is missing");
            }
            some.forEach(each);
            next += some.size();
        }
    }
}
