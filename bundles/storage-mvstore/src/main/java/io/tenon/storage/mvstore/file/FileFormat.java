package io.tenon.storage.mvstore.file;

/** The formats of {@code data.mv} ({@code docs/formats/engine-mvstore.md}). A file keeps the format with which it was created. */
public enum FileFormat {
    /** All rows are stored as they are, and a file that was not closed is read through when it is opened. */
    V1(1),
    /** Large rows of the keyspace are compressed and stored apart from their keys, and the header points to the newest commit. */
    V2(2);

    private final int number;

    FileFormat(int number) {
        this.number = number;
    }

    /** The number in MANIFEST. */
    public int number() {
        return number;
    }
}
