package io.muster.lite;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.muster.cdi.CallOptions;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Beans for {@link DataLossChecksTest}. The name of each method begins with what the deployment must say of it. */
@SuppressWarnings({"NullAway", "UnusedVariable", "UnusedMethod", "ReferenceEquality", "BoxedPrimitiveEquality"
}) // The mistakes are planted.
final class CopyingBeans {
    private CopyingBeans() {}

    enum Genre {
        POEM,
        NOVEL
    }

    public static class Book {
        Long id;
        String title = "";
        int loans;
        Genre genre = Genre.POEM;
        List<String> readers;

        Book() {}

        Book(Long id) {
            this.id = id;
        }

        List<String> readers() {
            if (readers == null) {
                readers = new ArrayList<>();
            }
            return readers;
        }

        void lend() {
            loans++;
        }
    }

    public record Author(String name) {}

    public interface Store<T> {
        T save(T item);
    }

    @ApplicationScoped
    public static class Shelf implements Store<Book> {
        private final Map<Long, Book> books = new TreeMap<>();

        @Replicated
        @Override
        public Book save(Book book) {
            if (book.id == null) {
                book.id = books.size() + 1L;
            }
            books.put(book.id, book);
            return book;
        }

        @Replicated
        public void quietAdd(Book book) {
            book.id = books.size() + 1L;
            books.put(book.id, book);
        }

        @Replicated
        public void setLoans(long id, int loans) {
            books.get(id).loans = loans;
        }

        @Replicated
        public void quietPut(long id, Book book) {
            book.id = id;
            books.put(id, book);
        }

        public Book get(long id) {
            return books.get(id);
        }

        public Optional<Book> find(long id) {
            return Optional.ofNullable(books.get(id));
        }

        public List<Book> list() {
            return new ArrayList<>(books.values());
        }

        public Map<Long, Book> map() {
            return books;
        }

        public CompletionStage<Book> later(long id) {
            return CompletableFuture.completedFuture(books.get(id));
        }

        public Book draft() {
            return new Book();
        }
    }

    @ApplicationScoped
    public static class Desk {
        @Inject
        Shelf shelf;

        @Inject
        Store<Book> store;

        public void errorAssigns() {
            shelf.get(1).title = "new";
        }

        public void errorAddsToPart() {
            shelf.get(1).readers().add("ann");
        }

        public void errorInOptional() {
            shelf.find(1).ifPresent(Book::lend);
        }

        public void errorInLoop() {
            for (Book book : shelf.list()) {
                book.lend();
            }
        }

        public void errorInView() {
            shelf.map().keySet().remove(1L);
        }

        public void errorAfterLookup() {
            CDI.current().select(Shelf.class).get().get(1).lend();
        }

        public void errorAfterSave() {
            Book book = new Book(1L);
            shelf.save(book);
            book.lend();
        }

        public void errorInSavedResult() {
            shelf.save(new Book()).lend();
        }

        public long errorReadsId() {
            Book book = new Book(null);
            store.save(book);
            return book.id;
        }

        public Book errorReturnsArgument(Book book) {
            shelf.quietAdd(book);
            return book;
        }

        @DeterminismReviewed("MUSTER-1162: it has one caller")
        public Book quietSetsSameId(long id) {
            Book book = shelf.get(id);
            book.lend();
            shelf.quietPut(id, book);
            return book;
        }

        public Book quietPassesOwnId(Book book) {
            shelf.quietPut(book.id, book);
            return book;
        }

        public Book warningMayHaveThatId(long id, Book book) {
            shelf.quietPut(id, book);
            return book;
        }

        public Book warningMayHaveAnId(Book book) {
            shelf.save(book);
            return book;
        }

        public Book errorLacksThatId(long id) {
            Book book = new Book();
            shelf.quietPut(id, book);
            return book;
        }

        public CompletionStage<Book> quietSavesLater(Book book) {
            return CompletableFuture.supplyAsync(() -> shelf.save(book));
        }

        public Book quietSavesWithKey(Book book) {
            return CallOptions.key("k").call(() -> shelf.save(book));
        }

        public void warningPassesToLibrary(Book book) {
            shelf.quietAdd(book);
            assertNotNull(book);
        }

        public Response errorAnswersWithArgument(Book book) {
            shelf.quietAdd(book);
            return Response.ok(book).build();
        }

        public List<Book> errorReturnsHolder(List<Book> books) {
            for (Book book : books) {
                shelf.quietAdd(book);
            }
            return books;
        }

        public void errorSavesTwice() {
            Book book = new Book();
            shelf.save(book);
            shelf.save(book);
        }

        public boolean errorSeeksInResult(Book book) {
            return shelf.list().contains(book);
        }

        public void errorAfterWaiting() {
            shelf.later(1).toCompletableFuture().join().lend();
        }

        public String warningRanks() {
            List<Book> books = shelf.list();
            books.forEach(book -> book.loans = book.title.length());
            books.sort(Comparator.comparingInt(book -> book.loans));
            return books.getFirst().title;
        }

        public int warningCounts() {
            Book book = shelf.get(1);
            book.lend();
            return book.loans;
        }

        public Book warningMasks() {
            Book book = shelf.get(1);
            book.title = "";
            return book;
        }

        public int warningUsesMasked() {
            return warningMasks().loans;
        }

        public Response warningAnswers() {
            Book book = shelf.get(1);
            book.lend();
            return Response.ok(book).build();
        }

        public Map<String, Book> warningWraps() {
            Book book = shelf.get(1);
            book.lend();
            return Map.of("book", book);
        }

        public String warningSorts() {
            List<String> readers = shelf.get(1).readers();
            Collections.sort(readers);
            return readers.getFirst();
        }

        public void quietChangesOwnCopies() {
            shelf.list().clear();
            shelf.draft().lend();
        }

        @DeterminismReviewed("MUSTER-1162: it has one caller")
        public Book quietUpdates() {
            Book book = shelf.get(1);
            book.lend();
            shelf.save(book);
            return book;
        }

        public void errorSavesChange() {
            Book book = shelf.get(1);
            book.lend();
            shelf.save(book);
        }

        public void warningSavesField() {
            Book book = shelf.get(1);
            book.lend();
            shelf.setLoans(1, book.loans);
        }

        public Book quietSetsId(long id, Book book) {
            book.id = id;
            shelf.save(book);
            return book;
        }

        public long quietUsesResult() {
            Book book = new Book();
            book = shelf.save(book);
            return book.id;
        }

        public long quietCopiesId(Book book) {
            book.id = shelf.save(book).id;
            return book.id;
        }

        public String quietReadsOtherField(Book book) {
            shelf.quietAdd(book);
            return book.title;
        }

        public void quietInLoop(List<Book> books) {
            for (Book book : books) {
                if (book.id == null) {
                    shelf.quietAdd(book);
                } else {
                    shelf.setLoans(book.id, 0);
                }
            }
        }

        @DeterminismReviewed("MUSTER-1134: only a trial")
        public void quietReviewed() {
            shelf.get(1).lend();
        }
    }

    @ApplicationScoped
    public static class Front {
        @Inject
        Desk desk;

        public void errorThroughOtherBean() {
            desk.quietUpdates().title = "new";
        }
    }

    @ApplicationScoped
    public static class Pile {
        private final List<Book> books = new ArrayList<>();
        private final List<Author> authors = new ArrayList<>();

        @Replicated
        public void errorRemoves(Book book) {
            books.remove(book);
        }

        @Replicated
        public void errorRemovesAll(List<Book> gone) {
            books.removeAll(gone);
        }

        @Replicated
        public void errorRemovesSame(Book book) {
            books.removeIf(each -> each == book);
        }

        public boolean errorEquals(Book book) {
            return books.stream().anyMatch(book::equals);
        }

        public boolean errorComparesLiteral() {
            return books.getFirst().title == "new";
        }

        public boolean warningComparesBoxes(Long id) {
            return books.getFirst().id == id;
        }

        @Replicated
        public void quietRemovesById(Book book) {
            books.removeIf(each -> Objects.equals(each.id, book.id));
        }

        @Replicated
        public void quietRemovesStored() {
            books.remove(books.getLast());
        }

        @Replicated
        public void quietRemovesRecord(Author author) {
            authors.remove(author);
        }

        @Replicated
        public int quietFindsAdded(Book book) {
            books.add(book);
            return books.indexOf(book);
        }

        public boolean quietComparesEnums(Book book) {
            return books.getFirst().genre == book.genre;
        }

        public boolean quietComparesStored() {
            return books.getFirst() == books.getLast();
        }
    }

    @ApplicationScoped
    public static class OwnSeeds {
        private final List<String> names = new ArrayList<>();

        @Replicated
        public void seed(@Observes Startup event) {
            names.add("ann");
        }
    }

    /** Follows the remedies: it seeds in its initializer, has no static field, and changes books in a write. */
    @ApplicationScoped
    public static class Library {
        private final List<Book> books = new ArrayList<>();

        @PostConstruct
        void seed() {
            books.add(new Book(1L));
            books.add(new Book(2L));
        }

        @Replicated
        public Book save(Book book) {
            book.id = books.getLast().id + 1;
            books.add(book);
            return book;
        }

        @Replicated
        public void lend(long id) {
            books.stream().filter(book -> book.id == id).forEach(Book::lend);
        }

        @Replicated
        public void remove(Book book) {
            books.removeIf(each -> Objects.equals(each.id, book.id));
        }

        public List<String> loans() {
            return books.stream().map(book -> book.id + ":" + book.loans).toList();
        }
    }

    @ApplicationScoped
    public static class Librarian {
        @Inject
        Library library;

        public void replaceFirst(Book book) {
            book = library.save(book);
            library.lend(book.id);
            library.remove(new Book(1L));
        }
    }

    @ApplicationScoped
    public static class EarlySeeds {
        @Inject
        Shelf shelf;

        private void seed(@Observes @Initialized(ApplicationScoped.class) Object event) {
            shelf.quietAdd(new Book());
        }
    }

    @ApplicationScoped
    public static class Seeds {
        @Inject
        Shelf shelf;

        public void warningAtStart(@Observes Startup event) {
            shelf.quietAdd(new Book());
        }

        public void warningAtStartup(@Observes Startup event) {
            List.of(new Book()).forEach(shelf::quietAdd);
        }

        public void quietWithKey(@Observes Startup event) {
            CallOptions.key("seed").run(() -> shelf.quietAdd(new Book()));
        }

        public void quietReads(@Observes Startup event) {
            shelf.list();
        }

        public void quietAtOtherEvent(@Observes Author event) {
            shelf.quietAdd(new Book());
        }
    }
}
