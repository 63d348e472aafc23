package io.muster.cdi.extension.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.muster.scope.ReplayScope;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.GenericEntity;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that responses keep the bytes of release 6b11f25f in the entries that it may apply. */
@Tag("slow")
class OldResponsesTest {
    static final class Taken extends WebApplicationException {
        private static final long serialVersionUID = 1L;

        int count = 3;

        Taken() {
            super("taken", conflict());
        }
    }

    @ApplicationScoped
    public static class Names {
        @Replicated
        public Response claim() {
            throw new Taken();
        }
    }

    private static Response conflict() {
        return Response.status(409)
                .header("A", "b")
                .entity(new GenericEntity<List<String>>(List.of("c")) {})
                .build();
    }

    private static final class OldEntry extends ReplayScope {
        @Override
        public Instant time() {
            return Instant.EPOCH;
        }

        @Override
        protected RandomGenerator newSequence(int number) {
            return new SplittableRandom(number);
        }

        @Override
        protected boolean isSharedWithOlder() {
            return false;
        }

        @Override
        public boolean allowsWork() {
            return false;
        }
    }

    @Test
    void resultsKeepTheirBytes() {
        try (Container container = Container.of(Names.class)) {
            BeanManager manager = container.get(BeanManager.class);
            BeanMethod claim = new DeploymentReader(
                            manager,
                            new SmallRyeConfigBuilder()
                                    .withDefaultValue("muster.preset", "testing")
                                    .build(),
                            new Problems())
                    .read(List.of(manager.createAnnotatedType(Names.class)), List.of())
                    .orElseThrow()
                    .beans()
                    .getFirst()
                    .methods()
                    .iterator()
                    .next();
            ReplayScope outer = ReplayScope.swap(new OldEntry());
            try {
                byte[] failure = ResultCodec.failure(claim, new Taken());
                assertEquals(
                        List.of(88913559, -633857311, -1063731413),
                        Stream.of(
                                        failure,
                                        ResultCodec.failure(claim, new NotFoundException("none")),
                                        ResultCodec.value(claim, conflict()))
                                .map(Arrays::hashCode)
                                .toList());
                assertEquals(
                        409,
                        assertThrows(Taken.class, () -> ResultCodec.open(claim, failure, 1))
                                .getResponse()
                                .getStatus());
            } finally {
                ReplayScope.swap(outer);
            }
        }
    }
}
