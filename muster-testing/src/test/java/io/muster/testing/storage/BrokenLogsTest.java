package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.MemoryLog;
import io.muster.raft.Entry;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Tests that each deliberate defect of a log fails the contract test that covers it. */
final class BrokenLogsTest {
    /** Writes fsynced data to disk only at a clean stop. */
    static final class Lazy extends LogStoreContract {
        @Override
        protected LogStore open(Path directory, LogOwner owner) {
            LogStore disk = SegmentedLogTest.segments(directory, owner);
            return new Relay(new MemoryLog()) {
                private final List<Write> late = new ArrayList<>();

                @Override
                public void write(List<Write> unit) {
                    super.write(unit);
                    late.addAll(unit);
                }

                @Override
                public void close() {
                    super.close();
                    disk.write(late);
                    late.clear();
                    disk.close();
                }
            };
        }

        @Override
        protected int payloadBytesMax() {
            return 1_000;
        }
    }

    /** Does not check the owner. */
    static final class Careless extends LogStoreContract {
        @Override
        protected LogStore open(Path directory, LogOwner owner) {
            return SegmentedLogTest.segments(directory, new LogOwner(new UUID(0, 0), "any", 1));
        }

        @Override
        protected int payloadBytesMax() {
            return 1_000;
        }
    }

    /** The base class for defective logs whose defect shows without a restart. */
    abstract static class InMemory extends LogStoreContract {
        abstract LogStore flawed(LogStore good);

        @Override
        protected final LogStore open(Path directory, LogOwner owner) {
            return flawed(new MemoryLog());
        }

        @Override
        protected final boolean outlivesTheProcess() {
            return false;
        }
    }

    /** Drops some writes. */
    private static LogStore without(LogStore good, Class<? extends Write> kind) {
        return new Relay(good) {
            @Override
            public void write(List<Write> unit) {
                super.write(
                        unit.stream().filter(write -> !kind.isInstance(write)).toList());
            }
        };
    }

    static final class ForgetsVotes extends InMemory {
        @Override
        LogStore flawed(LogStore good) {
            return without(good, Write.SaveHardState.class);
        }
    }

    static final class NeverCompacts extends InMemory {
        @Override
        LogStore flawed(LogStore good) {
            return without(good, Write.CompactPrefix.class);
        }
    }

    static final class StopsShort extends InMemory {
        @Override
        LogStore flawed(LogStore good) {
            return new Relay(good) {
                @Override
                public List<Entry> read(int group, long from, long to, long maxBytes) {
                    return super.read(group, from, Math.max(from, to - 1), maxBytes);
                }
            };
        }
    }

    static final class ReadsTooMuch extends InMemory {
        @Override
        LogStore flawed(LogStore good) {
            return new Relay(good) {
                @Override
                public List<Entry> read(int group, long from, long to, long maxBytes) {
                    return super.read(group, from, to, Long.MAX_VALUE);
                }
            };
        }
    }

    static final class TakesEverything extends InMemory {
        @Override
        LogStore flawed(LogStore good) {
            return new Relay(good) {
                @Override
                public void write(List<Write> unit) {
                    try {
                        super.write(unit);
                    } catch (InvariantViolation swallowed) {
                        assertEquals(1, unit.size());
                    }
                }
            };
        }
    }

    static final class OneForAll extends InMemory {
        @Override
        LogStore flawed(LogStore good) {
            return new Relay(good) {
                @Override
                public List<Entry> read(int group, long from, long to, long maxBytes) {
                    return super.read(1, from, to, maxBytes);
                }
            };
        }
    }

    static final class NeverForgets extends InMemory {
        @Override
        LogStore flawed(LogStore good) {
            return new Relay(good) {
                @Override
                public void forget(int group) {
                    // Deliberately does nothing.
                }
            };
        }
    }

    @Test
    void eachDeliberatelyBrokenLogStoreFailsTheMatchingContractTest() {
        Map<Class<? extends LogStoreContract>, String> flaws = new LinkedHashMap<>();
        flaws.put(Lazy.class, "syncedWritesSurviveACrash");
        flaws.put(Careless.class, "refusesToOpenTheLogOfAnotherNodeOrCluster");
        flaws.put(ForgetsVotes.class, "keepsTheNewestHardState");
        flaws.put(NeverCompacts.class, "aCompactedLogStartsAfterTheCompactionPoint");
        flaws.put(StopsShort.class, "readsBackWhatWasWritten");
        flaws.put(ReadsTooMuch.class, "aReadReturnsAtLeastOneEntryAndOtherwiseKeepsToItsByteLimit");
        flaws.put(TakesEverything.class, "refusesASecondVoteInATerm");
        flaws.put(OneForAll.class, "groupsDoNotDisturbEachOther");
        flaws.put(NeverForgets.class, "forgettingAGroupDeletesOnlyItsData");
        List<String> missed = new ArrayList<>();
        flaws.forEach((log, test) -> {
            if (failures(log, test) != 1) {
                missed.add(log.getSimpleName() + " by " + test);
            }
        });
        assertEquals(List.of(), missed);
    }

    /** Runs one test of a contract and returns the number of failures. */
    static long failures(Class<?> contract, String test) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectMethod(contract, test))
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener);
        return listener.getSummary().getTestsFailedCount();
    }
}
