package io.muster.cdi.release;

import io.muster.Dropped;
import io.muster.Formerly;
import io.muster.LargeMap;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Map;

/** Builds of one bean that rename or retype its parts. */
@SuppressWarnings("SameNameButDifferent") // The stored data has the simple names.
final class Editions {
    private Editions() {}

    public static class Full extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public static class Crowded extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @Formerly("Full")
    public static class Packed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @Replicated("Shelf")
    public static class Original {
        final Map<Integer, String> items = new LargeMap<>();
        LocalDateTime due;

        @Write
        public int stock(int count, int length) {
            for (int i = 0; i < count; i++) {
                items.put(items.size(), "x".repeat(length));
            }
            due = LocalDateTime.of(2030, 1, 1, 0, 0);
            return items.size();
        }

        @Write
        public void check(int limit) {
            if (items.size() > limit) {
                throw new Full();
            }
        }

        public int count() {
            return items.size();
        }
    }

    /** Changes the state where the original throws. */
    @Replicated("Shelf")
    public static class Lenient extends Original {
        @Write
        @Override
        public void check(int limit) {
            stock(1, 1);
        }
    }

    /** The same writes in another release. */
    @Replicated("Shelf")
    public static class Extended extends Original {
        public String first() {
            return items.get(0);
        }
    }

    /** The fields of the original, without its methods. */
    public abstract static class Fields {
        final Map<Integer, String> items = new LargeMap<>();
        LocalDateTime due;
    }

    @Replicated("Shelf")
    public static class RenamedWrite extends Fields {
        @Write
        public int restock(int count, int length) {
            for (int i = 0; i < count; i++) {
                items.put(items.size(), "y".repeat(length));
            }
            due = LocalDateTime.of(2031, 1, 1, 0, 0);
            return items.size();
        }
    }

    @Replicated("Shelf")
    public static class AddedParameter extends Fields {
        @Write
        public int stock(int count, int length, String text) {
            return items.size();
        }
    }

    @Replicated("Shelf")
    @Dropped("stock(int,int)")
    public static class AcceptedParameter extends AddedParameter {}

    @Replicated("Shelf")
    public static class AddedParameterWithOldId extends Fields {
        @Write(id = "stock(int,int)")
        public int stock(int count, int length, String text) {
            return items.size();
        }
    }

    @Replicated("Shelf")
    public static class Overloaded extends Original {
        @Write
        public int stock(int count, int length, String text) {
            return stock(count, length * text.length());
        }
    }

    @Replicated("Shelf")
    public static class RenamedRead extends Fields {
        @Write
        public void clear() {
            items.clear();
        }

        public int size() {
            return items.size();
        }
    }

    @Replicated("Shelf")
    public static class RenamedException extends Fields {
        @Write
        public void check(int limit) {
            if (items.size() > limit) {
                throw new Crowded();
            }
        }
    }

    @Replicated("Shelf")
    public static class Annotated extends Fields {
        @Write(formerly = "stock(int,int)")
        public int restock(int count, int length) {
            for (int i = 0; i < count; i++) {
                items.put(items.size(), "y".repeat(length));
            }
            return items.size();
        }

        @Write
        public void check(int limit) {
            if (items.size() > limit) {
                throw new Packed();
            }
        }

        @Formerly("count")
        public int size() {
            return items.size();
        }
    }

    @Replicated("Shelf")
    public static class Retyped {
        final Map<Integer, String> items = new LargeMap<>();
        Instant due;

        @Write(id = "stock(int,int)")
        public int stock(int count, int length) {
            return items.size();
        }

        public Instant due() {
            return due;
        }
    }
}
