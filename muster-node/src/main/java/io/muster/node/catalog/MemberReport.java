package io.muster.node.catalog;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.question.Body;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a member tells the others about its build and its data.
 *
 * @param settled whether it is not quarantined, and none of its groups may ask for the previous build
 * @param marked whether one of its groups has a valid {@code BirthMark}
 * @param joining whether it has not been ready with its data directory yet
 * @param groups the ids of the static groups of its build
 * @param retired the ids of the groups in its {@code muster.groups.retired}
 * @param peers the ids or addresses in its {@code muster.peers}
 */
record MemberReport(
        long directoryId,
        boolean settled,
        boolean marked,
        boolean joining,
        Set<Integer> groups,
        Set<Integer> retired,
        List<String> peers,
        List<StoredGroup> stored) {
    /** The encoding: the components in their order, each list after its length. Later versions may append to it. */
    static final Body<MemberReport> BODY = new Body<>(MemberReport::encode, MemberReport::decode);

    private byte[] encode() {
        Packer out = new Packer();
        out.integer(directoryId);
        out.bool(settled);
        out.bool(marked);
        out.bool(joining);
        write(out, groups, id -> out.integer(id));
        write(out, retired, id -> out.integer(id));
        write(out, peers, out::string);
        write(out, stored, group -> {
            out.integer(group.id());
            out.integer(group.term());
            out.string(group.stage().name());
            out.integer(group.voters());
        });
        return out.toByteArray();
    }

    private static <T> void write(Packer out, Collection<T> all, Consumer<T> each) {
        out.integer(all.size());
        all.forEach(each);
    }

    private static MemberReport decode(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        Supplier<Integer> number = () -> in.integer(0, Integer.MAX_VALUE);
        return new MemberReport(
                in.integer(),
                in.bool(),
                in.bool(),
                in.bool(),
                Set.copyOf(read(in, number)),
                Set.copyOf(read(in, number)),
                read(in, in::string),
                read(
                        in,
                        () -> new StoredGroup(
                                number.get(), in.integer(), StoredGroup.Stage.valueOf(in.string()), number.get())));
    }

    private static <T> List<T> read(Unpacker in, Supplier<T> each) {
        return Stream.generate(each).limit(in.integer(0, in.remaining())).toList();
    }
}
