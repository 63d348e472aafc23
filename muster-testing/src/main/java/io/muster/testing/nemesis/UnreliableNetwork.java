package io.muster.testing.nemesis;

import io.muster.testing.sim.SimWorld;
import io.muster.testing.sim.Weather;
import java.util.SplittableRandom;

/** Changes the loss, delay, duplication and reordering of frames on all links, until the next such change. */
final class UnreliableNetwork implements Nemesis {
    private final int lossMax;
    private final int doubleMax;
    private final long delayMax;
    private final boolean ordered;

    /** Draws the upper limits on frame loss, duplication and delay for this run, and whether frames stay in order. */
    UnreliableNetwork(SplittableRandom random) {
        lossMax = random.nextInt(3) == 0 ? 0 : 10 << random.nextInt(5);
        doubleMax = random.nextInt(3) == 0 ? 0 : 20 << random.nextInt(5);
        delayMax = Nemesis.duration(random, 1_000, 200_000);
        ordered = random.nextBoolean();
    }

    @Override
    public String name() {
        return "bad weather";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        if (random.nextInt(4) == 0) {
            world.network().weather(Weather.FAIR);
            return true;
        }
        world.network()
                .weather(new Weather(
                        random.nextLong(delayMax / 4),
                        1 + random.nextLong(delayMax),
                        random.nextInt(20),
                        random.nextInt(lossMax + 1),
                        random.nextInt(doubleMax + 1),
                        ordered,
                        random.nextInt(4) == 0 ? 2 + random.nextInt(19) : 10_000));
        return true;
    }
}
