package io.muster.codec.msgpack;

/** The families of MessagePack formats, for readers that have no declared type to follow. */
public enum Format {
    BOOLEAN,
    INTEGER,
    /** An integer of 64 bits. */
    LONG,
    FLOAT,
    DOUBLE,
    STRING,
    BINARY,
    ARRAY,
    MAP,
    OTHER;

    /** Returns the MessagePack type of a value that starts with the given byte. */
    public static Format of(int first) {
        if (first <= 0x7f || first >= 0xe0) {
            return INTEGER;
        }
        if (first <= 0xbf) {
            return first <= 0x8f ? MAP : first <= 0x9f ? ARRAY : STRING;
        }
        return switch (first) {
            case 0xc2, 0xc3 -> BOOLEAN;
            case 0xc4, 0xc5, 0xc6 -> BINARY;
            case 0xca -> FLOAT;
            case 0xcb -> DOUBLE;
            case 0xcc, 0xcd, 0xce, 0xd0, 0xd1, 0xd2 -> INTEGER;
            case 0xcf, 0xd3 -> LONG;
            case 0xd9, 0xda, 0xdb -> STRING;
            case 0xdc, 0xdd -> ARRAY;
            case 0xde, 0xdf -> MAP;
            default -> OTHER;
        };
    }
}
