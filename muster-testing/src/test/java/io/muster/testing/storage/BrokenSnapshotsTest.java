package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.log.FileDevice;
import io.muster.log.LogOwner;
import io.muster.log.MemoryDevice;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotContent;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each deliberate defect of a snapshot store fails the contract test that covers it. */
@Tag("slow")
final class BrokenSnapshotsTest {
    /** Delegates to a correct store. Subclasses add a defect. */
    private static class Passing implements SnapshotStore {
        private final SnapshotStore good;

        Passing(Path directory, LogOwner owner) {
            this.good = SnapshotStore.open(new FileDevice(directory), owner.clusterId(), CHUNK_BYTES_MAX);
        }

        @Override
        public List<SnapshotMark> marks(int group) {
            return good.marks(group);
        }

        @Override
        public Optional<SnapshotDamagedException> damage(int group) {
            return good.damage(group);
        }

        @Override
        public Set<Integer> groups() {
            return good.groups();
        }

        @Override
        public List<SnapshotDamagedException> check(int group) {
            return good.check(group);
        }

        @Override
        public SnapshotWriter write(int group, SnapshotMark mark) {
            return good.write(group, mark);
        }

        @Override
        public SnapshotWriter receive(int group, SnapshotMark mark, SnapshotContent expected) {
            return good.receive(group, mark, expected);
        }

        @Override
        public Optional<SnapshotWriter> resume(int group, SnapshotMark mark) {
            return good.resume(group, mark);
        }

        @Override
        public Optional<SnapshotReader> read(int group, EntryId last) {
            return good.read(group, last);
        }

        @Override
        public void forget(int group) {
            good.forget(group);
        }

        @Override
        public void close() {
            good.close();
        }
    }

    /** Claims to be persistent but is not. */
    static final class Forgetful extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory, LogOwner owner) {
            return SnapshotStore.open(new MemoryDevice(), owner.clusterId(), SnapshotStore.CHUNK_BYTES_MAX);
        }
    }

    /** Does not check the owner. */
    static final class Careless extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory, LogOwner owner) {
            return new Passing(directory, new LogOwner(new UUID(0, 0), "any", 1));
        }
    }

    static final class BelievesEverything extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory, LogOwner owner) {
            return new Passing(directory, owner) {
                @Override
                public SnapshotWriter receive(int group, SnapshotMark mark, SnapshotContent expected) {
                    return write(group, mark);
                }
            };
        }
    }

    static final class BeginsAnew extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory, LogOwner owner) {
            return new Passing(directory, owner) {
                @Override
                public Optional<SnapshotWriter> resume(int group, SnapshotMark mark) {
                    return Optional.empty();
                }
            };
        }
    }

    static final class HidesDamage extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory, LogOwner owner) {
            return new Passing(directory, owner) {
                @Override
                public Optional<SnapshotDamagedException> damage(int group) {
                    return Optional.empty();
                }
            };
        }
    }

    static final class OldestFirst extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory, LogOwner owner) {
            return new Passing(directory, owner) {
                @Override
                public List<SnapshotMark> marks(int group) {
                    return super.marks(group).reversed();
                }
            };
        }
    }

    static final class NeverForgets extends SnapshotStoreContract {
        @Override
        protected SnapshotStore open(Path directory, LogOwner owner) {
            return new Passing(directory, owner) {
                @Override
                public void forget(int group) {
                    // Deliberately does nothing.
                }
            };
        }
    }

    @Test
    void eachDeliberatelyBrokenSnapshotStoreFailsTheMatchingContractTest() {
        Map<Class<? extends SnapshotStoreContract>, String> flaws = new LinkedHashMap<>();
        flaws.put(Forgetful.class, "onlyCommittedSnapshotsSurviveACrash");
        flaws.put(Careless.class, "refusesToOpenTheSnapshotsOfAnotherCluster");
        flaws.put(BelievesEverything.class, "aCorruptedDownloadIsRefused");
        flaws.put(BeginsAnew.class, "anInterruptedDownloadResumes");
        flaws.put(HidesDamage.class, "aCorruptSnapshotFailsItsReadAndIsNotListedUntilItIsReplaced");
        flaws.put(OldestFirst.class, "aSnapshotIsKeptUntilItsLastReaderCloses");
        flaws.put(NeverForgets.class, "forgettingAGroupDeletesOnlyItsData");
        List<String> missed = new ArrayList<>();
        flaws.forEach((store, test) -> {
            if (BrokenLogsTest.failures(store, test) != 1) {
                missed.add(store.getSimpleName() + " by " + test);
            }
        });
        assertEquals(List.of(), missed);
    }
}
