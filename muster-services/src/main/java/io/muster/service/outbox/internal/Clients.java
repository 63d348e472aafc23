package io.muster.service.outbox.internal;

import io.muster.service.entity.internal.EntityModule;
import io.muster.service.topic.internal.TopicModule;
import io.muster.service.work.internal.WorkflowModule;
import java.util.function.Supplier;

/**
 * The services to which the outbox delivers its rows. Each supplier throws {@link io.muster.ServiceException} if its
 * service is off.
 *
 * @param workflows gives the workflows and jobs
 * @param entities gives the entities
 * @param topics gives the topics
 */
public record Clients(
        Supplier<WorkflowModule> workflows, Supplier<EntityModule> entities, Supplier<TopicModule> topics) {}
