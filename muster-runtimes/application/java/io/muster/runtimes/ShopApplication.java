package io.muster.runtimes;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;

/** Lists no classes, so each runtime must find Muster's resources and providers. */
@ApplicationScoped
@ApplicationPath("/")
public class ShopApplication extends Application {}
