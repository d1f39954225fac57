package io.vantage.cluster.raft.engine;

import io.atomix.primitive.PrimitiveBuilder;
import io.atomix.primitive.PrimitiveManagementService;
import io.atomix.primitive.PrimitiveType;
import io.atomix.primitive.config.PrimitiveConfig;
import io.atomix.primitive.service.PrimitiveService;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.utils.serializer.Namespace;
import io.atomix.utils.serializer.Namespaces;
import io.atomix.utils.serializer.Serializer;

/** The primitive type through which the engine obtains a partition's only service. */
@SuppressWarnings("rawtypes") // declared so by the engine
public record ServiceType(PrimitiveService service) implements PrimitiveType {
  public static final String NAME = "vantage";
  public static final Serializer SERIALIZER =
      Serializer.using(
          Namespace.builder().register(Namespaces.BASIC).register(ServiceConfig.class).build());

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public PrimitiveService newService(ServiceConfig config) {
    return service;
  }

  @Override
  public PrimitiveConfig newConfig() {
    throw new UnsupportedOperationException("the service is not configured through the engine");
  }

  @Override
  public PrimitiveBuilder newBuilder(
      String name, PrimitiveConfig config, PrimitiveManagementService management) {
    throw new UnsupportedOperationException("the service has no client in the engine's sense");
  }
}
