package stock;

import io.muster.service.collection.ReplicatedMap;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.Map;
import java.util.TreeMap;

@Path("/stock")
@ApplicationScoped
public class StockResource {
    @Inject
    Stock stock;

    @Inject
    @Named("prices")
    ReplicatedMap<String, Long> prices;

    @POST
    @Path("fill")
    public String fill(String first) {
        Map<String, Long> some = new TreeMap<>();
        for (long i = Long.parseLong(first); some.size() < 1000; i++) {
            some.put("A%05d".formatted(i), i);
        }
        stock.setAll(some);
        if (Long.parseLong(first) < 10_000) {
            prices.putAll(some);
        }
        return "";
    }

    @POST
    @Path("items/{item}")
    public String set(@PathParam("item") String item, String count) {
        stock.set(item, Long.parseLong(count));
        return "";
    }

    @POST
    @Path("discontinue")
    public String discontinue(String prefix) {
        stock.discontinue(prefix);
        prices.clear();
        return "";
    }

    @POST
    @Path("manuals")
    public String addManuals(String count) {
        stock.addManuals(Integer.parseInt(count));
        return "";
    }
}
