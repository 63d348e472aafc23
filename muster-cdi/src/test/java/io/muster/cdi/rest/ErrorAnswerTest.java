package io.muster.cdi.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.muster.AlreadyAppliedException;
import io.muster.ApplicationFailedException;
import io.muster.ApplyHaltedException;
import io.muster.BackupException;
import io.muster.CallInterruptedException;
import io.muster.ClusterStatus;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.CommandTimeoutException;
import io.muster.DeploymentRejectedException;
import io.muster.GroupException;
import io.muster.IdempotencyConflictException;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.ReadTimeoutException;
import io.muster.ReentrantCallException;
import io.muster.RequestException;
import io.muster.ServiceException;
import io.muster.SessionExpiredException;
import io.muster.StorageException;
import io.muster.apply.WriteFailedException;
import io.muster.cdi.Warnings;
import io.muster.codes.ServiceCodes;
import io.muster.node.call.VoidedWriteException;
import io.muster.options.OptionScope;
import io.muster.options.RequestWrites;
import io.muster.read.SessionTokenException;
import io.muster.read.StaleReadException;
import io.muster.service.entity.DeadLetterException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class ErrorAnswerTest {
    private static final CommandId ID = new CommandId(0x5f3a, 0x1c);

    /** A failure and its status. */
    record Case(int status, MusterException failure) {}

    static Stream<Case> failures() {
        return Stream.of(
                new Case(503, new NotLeaderException("n2", "h2:9993", ID)),
                new Case(503, new NoQuorumException("two of three are gone", Duration.ofMillis(1500), ID)),
                new Case(503, new NotReadyException(ClusterStatus.Phase.RECOVERING, "replays", ID)),
                new Case(503, new OverloadedException("muster.limits.queue", Duration.ofMillis(50), ID)),
                new Case(504, new CommandTimeoutException("waited 9 s", ID)),
                new Case(504, new CallInterruptedException("a write", ID)),
                new Case(504, new SessionExpiredException("too old", ID)),
                new Case(503, new ReadTimeoutException("linearizable, 3 s")),
                new Case(503, new StaleReadException("session", null, 7)),
                new Case(400, new SessionTokenException("'x' is no session")),
                new Case(409, new IdempotencyConflictException("k", ID)),
                new Case(409, new AlreadyAppliedException(ID)),
                new Case(413, new CommandRejectedException(CommandRejectedException.Reason.TOO_LARGE, "9 MiB", ID)),
                new Case(400, new CommandRejectedException(CommandRejectedException.Reason.NOT_ENCODABLE, "x", ID)),
                new Case(500, new ApplicationFailedException("a.B", "no")),
                new Case(500, new ReentrantCallException("a write")),
                new Case(503, new StorageException(StorageException.Reason.DISK_FULL, Outcome.DEFINITE, "/d", ID)),
                new Case(503, new StorageException(StorageException.Reason.FAILED, Outcome.DEFINITE, "/d", ID)),
                new Case(504, new StorageException(StorageException.Reason.FAILED, Outcome.UNKNOWN, "/d", ID)),
                new Case(409, new MembershipException(MembershipException.Reason.PENDING, "one at a time")),
                new Case(504, new MembershipException(MembershipException.Reason.UNFINISHED, "not yet")),
                new Case(404, new GroupException(GroupException.Reason.GONE, "x", "no", null)),
                new Case(409, new GroupException(GroupException.Reason.OTHER_KIND, "x", "a", null)),
                new Case(504, new GroupException(GroupException.Reason.UNFINISHED, "x", "late", null)),
                new Case(503, new RequestException(RequestException.Reason.UNREACHABLE, "n2")),
                new Case(504, new RequestException(RequestException.Reason.NO_RESPONSE, "n2")),
                new Case(400, new ServiceException("MUSTER-0801", ServiceException.Reason.INVALID, "no")),
                new Case(404, new ServiceException("MUSTER-0805", ServiceException.Reason.NOT_FOUND, "no")),
                new Case(409, new ServiceException("MUSTER-0802", ServiceException.Reason.CONFLICT, "no")),
                new Case(410, new ServiceException("MUSTER-0801", ServiceException.Reason.CLOSED, "no")),
                new Case(500, new ServiceException("MUSTER-0801", ServiceException.Reason.MISUSE, "no")),
                new Case(503, new ServiceException("MUSTER-0803", ServiceException.Reason.UNAVAILABLE, "no")),
                new Case(504, new ServiceException("MUSTER-0801", ServiceException.Reason.UNKNOWN, "no")),
                new Case(500, new BackupException(BackupException.Reason.DAMAGED, "no", null)),
                new Case(503, new ApplyHaltedException(7, "an Error", ID)),
                new Case(503, new WriteFailedException(7, "an Error", null, null)),
                new Case(500, new VoidedWriteException(VoidedWriteException.VOIDED, "an Error", ID)),
                new Case(500, new DeploymentRejectedException(List.of("MUSTER-1001 X: is final"))));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void everyFailureHasOneStatusAndABody(Case expected) {
        ErrorAnswer answer = ErrorAnswer.of(expected.failure());
        assertEquals(expected.status(), answer.status());
        String outcome = expected.failure().outcome().name();
        assertTrue(
                answer.body()
                        .startsWith("{\"code\":\"" + expected.failure().code() + "\",\"outcome\":\"" + outcome
                                + "\",\"message\":\""),
                answer::body);
        assertEquals(expected.status() == 503, answer.headers().containsKey("Retry-After"));
        assertEquals(
                expected.failure().commandId().isPresent(), answer.headers().containsKey("Muster-Command-Id"));
    }

    @Test
    void everyExceptionOfOursIsInTheTable() {
        // Importing all classes takes seconds. ArchitectureTest checks the suffix.
        Set<String> all = new ClassFileImporter()
                .withImportOption(location -> location.contains("Exception.class")).importPackages("io.muster").stream()
                        .filter(type -> type.isAssignableTo(MusterException.class))
                        .filter(type -> !type.isEquivalentTo(MusterException.class))
                        // Subclasses of ServiceException are mapped by its reason.
                        .filter(type -> type.isEquivalentTo(ServiceException.class)
                                || !type.isAssignableTo(ServiceException.class))
                        // Callers get a plain NotReadyException in place of this one.
                        .filter(type -> !type.getSimpleName().equals("UnknownCommandException"))
                        .map(type -> type.getName())
                        .collect(Collectors.toSet());
        Set<String> tested =
                failures().map(one -> one.failure().getClass().getName()).collect(Collectors.toSet());
        assertEquals(all, tested);
    }

    @Test
    void waitsAreRoundedUpToSeconds() {
        assertEquals(
                "2",
                ErrorAnswer.of(new NoQuorumException("x", Duration.ofMillis(1500), ID))
                        .headers()
                        .get("Retry-After"));
        assertEquals(
                "1",
                ErrorAnswer.of(new OverloadedException("x", Duration.ofMillis(5), ID))
                        .headers()
                        .get("Retry-After"));
    }

    @Test
    void anAppliedCommandIsNotCalledDefinite() {
        String body =
                ErrorAnswer.of(new ApplicationFailedException("a.B", "no")).body();
        assertTrue(body.contains("\"outcome\":\"APPLIED\""), body);
    }

    @Test
    void noAnswerQuotesTheApplication() {
        String text = "31.01.1980";
        ServiceException caused = new ServiceException("MUSTER-0803", ServiceException.Reason.UNAVAILABLE, text);
        caused.initCause(new IllegalStateException(text));
        for (MusterException failure : List.of(
                new ApplicationFailedException("a.B", text),
                new WriteFailedException(7, "an Error", null, new AssertionError(text)),
                new ApplyHaltedException(7, text, ID),
                new VoidedWriteException(VoidedWriteException.VOIDED, text, ID),
                new IdempotencyConflictException(text, ID),
                new CommandRejectedException(CommandRejectedException.Reason.NOT_ENCODABLE, text, ID),
                new NotReadyException(ClusterStatus.Phase.HALTED, "java.lang.IllegalStateException: " + text, ID),
                new DeadLetterException("m", text),
                new ServiceException(ServiceCodes.WORKFLOW_FAILED, ServiceException.Reason.CLOSED, text),
                caused)) {
            String body = ErrorAnswer.of(failure).body();
            assertFalse(body.contains(text), body);
        }
    }

    @Test
    void aVoidedWriteIsNamed() {
        String named = "Names.add(String) threw java.lang.StackOverflowError";
        String text = "the write was voided and has no effect: " + named + ": 31.01.1980";
        String body = ErrorAnswer.of(new VoidedWriteException(VoidedWriteException.VOIDED, text, ID))
                .body();
        assertTrue(body.contains(named), body);
        assertFalse(body.contains("1980"), body);
    }

    @Test
    void aHiddenFailureIsLogged() {
        try (Warnings warnings = new Warnings()) {
            HiddenFailures.log(new ApplicationFailedException("a.B", "no"));
            HiddenFailures.log(new NotLeaderException("n2", null, ID));
            assertEquals(List.of("MUSTER-0112 a request was answered with status 500"), warnings.with("answered"));
        }
    }

    @Test
    void bodyIsEscaped() {
        ErrorAnswer answer = ErrorAnswer.of(
                new ServiceException("MUSTER-0801", ServiceException.Reason.INVALID, "say \"no\"\n\\ \u0001 \ud800 ü"));
        assertTrue(
                answer.body().contains("say \\\"no\\\"\\n\\\\ \\u0001 \\ud800 ü\",\"commandId\":null}"), answer::body);
        assertEquals(
                "5f3a-1c",
                ErrorAnswer.of(new CommandTimeoutException("x", ID)).headers().get("Muster-Command-Id"));
        assertEquals(
                "n2",
                ErrorAnswer.of(new NotLeaderException("n2", null, ID)).headers().get("Muster-Leader"));
    }

    private static String afterWrites(MusterException failure, RequestWrites request) {
        ErrorAnswer plain = ErrorAnswer.of(failure);
        ErrorAnswer answer = ErrorAnswer.afterWrites(
                        plain.status(), plain.body(), request.withKey(), request.withoutKey())
                .orElse(plain);
        return answer.status() + " " + answer.body().replaceAll(".*\"outcome\":\"(\\w+)\".*", "$1");
    }

    @Test
    void anEarlierWriteOfTheRequestChangesADefiniteFailure() {
        MusterException busy = new NoQuorumException("no leader", Duration.ofSeconds(1), null);
        RequestWrites request = new RequestWrites();
        request.takeKeyFrom(() -> null);
        Consumer<Outcome> write = RequestWrites.track(OptionScope.ofRequest(request.claim()));
        write.accept(Outcome.UNKNOWN);
        assertEquals("504 UNKNOWN", afterWrites(busy, request));
        write.accept(Outcome.DEFINITE);
        assertEquals("503 DEFINITE", afterWrites(busy, request));
        write.accept(Outcome.APPLIED);
        assertEquals("500 PARTIAL", afterWrites(busy, request));
        assertEquals("409 PARTIAL", afterWrites(new IdempotencyConflictException("k", null), request));
        assertEquals("504 UNKNOWN", afterWrites(new CommandTimeoutException("no reply", null), request));
    }

    @Test
    void aReceiptKeepsItsTextAfterEarlierAttempts() {
        MusterException receipt = new AlreadyAppliedException(ID);
        receipt.addSuppressed(new IllegalStateException("secret"));
        assertEquals(ErrorAnswer.of(new AlreadyAppliedException(ID)), ErrorAnswer.of(receipt));
    }
}
