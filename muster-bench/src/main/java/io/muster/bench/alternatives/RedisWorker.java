package io.muster.bench.alternatives;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RBucket;
import org.redisson.api.RLock;
import org.redisson.api.RMap;
import org.redisson.api.RScript;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Calls Redis through Redisson, with the string codec and a Netty thread for each core. */
public final class RedisWorker {
    private static final String COUNT = """
            local count = redis.call('INCR', KEYS[1])
            if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
            return count""";

    private RedisWorker() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Worker worker = new Worker(args);
        Config config = new Config()
                .setCodec(StringCodec.INSTANCE)
                .setNettyThreads(Runtime.getRuntime().availableProcessors());
        config.useSingleServer().setAddress("redis://" + Processes.HOST + ":" + worker.port);
        RedissonClient client = Redisson.create(config);
        RMap<String, String> map = client.getMap("map");
        RAtomicLong counter = client.getAtomicLong("counter");
        Worker.KEYS.forEach(key -> map.fastPut(key, Worker.VALUE));
        worker.on(Load.LOCK, caller -> {
            RLock lock = client.getLock(worker.lockOf(caller));
            Worker.check(lock.tryLock(Worker.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            lock.unlock();
        });
        worker.on(Load.INCREMENT, _ -> counter.incrementAndGet());
        worker.on(Load.PUT, _ -> map.fastPut(Worker.randomKey(), Worker.VALUE));
        worker.on(Load.GET, _ -> Worker.check(Worker.VALUE.equals(map.get(Worker.randomKey()))));
        worker.on(Load.HIT, _ -> getOrLoad(client, Worker.randomKey(), Worker.LONG_TTL));
        worker.on(Load.MISS, _ -> getOrLoad(client, Worker.newKey(), Worker.SHORT_TTL));
        RScript scripts = client.getScript();
        String count = scripts.scriptLoad(COUNT);
        String ttl = Long.toString(Worker.LONG_TTL.toMillis());
        worker.on(Load.COUNT, _ -> {
            List<Object> keys = List.of("counts:" + Worker.randomKey());
            Long sum = scripts.evalSha(RScript.Mode.READ_WRITE, count, RScript.ReturnType.LONG, keys, ttl);
            Worker.check(sum > 0);
        });
        worker.serve();
    }

    /** Runs {@code GET}, and after a miss {@code SET} with an expiry. */
    private static void getOrLoad(RedissonClient client, String key, Duration ttl) {
        RBucket<String> entry = client.getBucket("cache:" + key);
        if (entry.get() == null) {
            entry.set(Worker.VALUE, ttl);
        }
    }
}
