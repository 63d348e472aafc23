package io.muster.runtimes.orders;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;

/** An application with JPA that declares no data source, so Muster must find the runtime's default. */
@ApplicationScoped
@ApplicationPath("/")
public class OrdersApplication extends Application {}
