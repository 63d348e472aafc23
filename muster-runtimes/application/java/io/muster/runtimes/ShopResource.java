package io.muster.runtimes;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;

/** Serves the operations over REST. */
@RequestScoped
@Path("/shop/{operation}/{argument}")
public class ShopResource {
    @Inject
    Shop shop;

    @GET
    @Produces("text/plain")
    public String call(@PathParam("operation") String operation, @PathParam("argument") String argument)
            throws Exception {
        return shop.call(operation, argument);
    }
}
