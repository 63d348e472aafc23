package ${package};

import io.muster.cdi.IdempotentWrite;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;

/** Serves the stock over REST. A POST that is repeated with the same {@code Idempotency-Key} counts once. */
@ApplicationScoped
@Path("/stock/{sku}")
@Produces("text/plain")
public class StockResource {
    @Inject
    Stock stock;

    @POST
    @IdempotentWrite
    public String receive(@PathParam("sku") String sku, @QueryParam("count") int count) {
        return stock.receive(sku, count) + "\n";
    }

    @GET
    public String level(@PathParam("sku") String sku) {
        return stock.level(sku) + "\n";
    }
}
