package io.muster.bench.shop;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.RedisClient;

/** The stock in Redis, with a connection for each caller. Each call is one round trip, also with a key. */
@ApplicationScoped
public class RedisStock {
    private static final String KEYED = """
            local old = redis.call('GET', KEYS[2])
            if old then return tonumber(old) end
            local level = redis.call('INCRBY', KEYS[1], ARGV[1])
            redis.call('SET', KEYS[2], level, 'EX', 86400)
            return level""";

    private static final int CONNECTIONS = 64;

    /** Holds the client, because the container also creates a proxy of the bean, which must not connect. */
    private static final class Server {
        static final RedisClient CLIENT = connect();
        static final String KEYED_ID = CLIENT.scriptLoad(KEYED);

        private Server() {}

        private static RedisClient connect() {
            var pool = new ConnectionPoolConfig();
            pool.setMaxTotal(CONNECTIONS);
            pool.setMaxIdle(CONNECTIONS);
            return RedisClient.builder()
                    .hostAndPort("127.0.0.1", Integer.getInteger("shop.redis", 0))
                    .poolConfig(pool)
                    .build();
        }
    }

    int receive(String sku, int count, @Nullable String key) {
        return Math.toIntExact(
                key == null
                        ? Server.CLIENT.incrBy(sku, count)
                        : (Long) Server.CLIENT.evalsha(Server.KEYED_ID, List.of(sku, key), List.of("" + count)));
    }

    int level(String sku) {
        String level = Server.CLIENT.get(sku);
        return level == null ? 0 : Integer.parseInt(level);
    }
}
