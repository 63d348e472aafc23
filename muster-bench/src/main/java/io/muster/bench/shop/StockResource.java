package io.muster.bench.shop;

import io.muster.cdi.IdempotentWrite;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The README's resource, with the name of the store in its path. */
@ApplicationScoped
@Path("/stock")
@Produces("text/plain")
public class StockResource {
    private static final String KEY = "Idempotency-Key";

    @Inject
    Stock stock;

    @Inject
    HeapStock heap;

    @Inject
    RedisStock redis;

    @Inject
    SqlStock sql;

    @POST
    @Path("muster/{sku}")
    @IdempotentWrite
    public int receiveInMuster(@PathParam("sku") String sku, @QueryParam("count") int count) {
        return stock.receive(sku, count);
    }

    @GET
    @Path("muster/{sku}")
    public int levelInMuster(@PathParam("sku") String sku) {
        return stock.level(sku);
    }

    @POST
    @Path("plain/{sku}")
    public int receiveInPlain(@PathParam("sku") String sku, @QueryParam("count") int count) {
        return heap.receive(sku, count);
    }

    @GET
    @Path("plain/{sku}")
    public int levelInPlain(@PathParam("sku") String sku) {
        return heap.level(sku);
    }

    @POST
    @Path("redis/{sku}")
    public int receiveInRedis(
            @PathParam("sku") String sku, @QueryParam("count") int count, @HeaderParam(KEY) @Nullable String key) {
        return redis.receive(sku, count, key);
    }

    @GET
    @Path("redis/{sku}")
    public int levelInRedis(@PathParam("sku") String sku) {
        return redis.level(sku);
    }

    @POST
    @Path("postgresql/{sku}")
    public int receiveInPostgresql(
            @PathParam("sku") String sku, @QueryParam("count") int count, @HeaderParam(KEY) @Nullable String key)
            throws SQLException {
        return sql.receive(sku, count, key);
    }

    @GET
    @Path("postgresql/{sku}")
    public int levelInPostgresql(@PathParam("sku") String sku) throws SQLException {
        return sql.level(sku);
    }
}
