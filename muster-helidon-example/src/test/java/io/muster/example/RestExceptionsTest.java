package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.ws.rs.ClientErrorException;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.WebApplicationException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Jakarta REST exception from a write keeps its status on every node. It is here because it needs a REST runtime. */
@MusterTest(nodes = 3, seed = 42, beans = RestExceptionsTest.Seats.class)
@Tag("slow")
class RestExceptionsTest {
    public static class Refused extends WebApplicationException {
        private static final long serialVersionUID = 1L;

        public Refused(String id) {
            super("refused " + id, 422);
        }
    }

    @Replicated
    public static class Seats {
        @Write
        public void book(int status) {
            throw switch (status) {
                case 404 -> new NotFoundException("no seat");
                case 409 -> new ClientErrorException("taken", status);
                case 422 -> new Refused("A1");
                default -> new WebApplicationException("other", status);
            };
        }

        @Write
        public void declared(int status) throws WebApplicationException, Refused {
            book(status);
        }
    }

    private static void check(WebApplicationException thrown, int status, String message) {
        assertEquals(status, thrown.getResponse().getStatus());
        assertEquals(message, thrown.getMessage());
    }

    @Test
    void theStatusReachesTheCallerOnLeaderAndFollowers(Sim sim) {
        for (String node : List.of("n1", "n2", "n3")) {
            Seats seats = sim.bean(node, Seats.class);
            check(assertThrows(NotFoundException.class, () -> seats.book(404)), 404, "no seat");
            check(assertThrows(ClientErrorException.class, () -> seats.book(409)), 409, "taken");
            check(assertThrows(WebApplicationException.class, () -> seats.book(422)), 422, "refused A1");
            check(assertThrows(WebApplicationException.class, () -> seats.book(410)), 410, "other");
            check(assertThrows(Refused.class, () -> seats.declared(422)), 422, "refused A1");
            check(assertThrows(WebApplicationException.class, () -> seats.declared(410)), 410, "other");
        }
    }
}
