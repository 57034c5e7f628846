package io.tenon.storage.rocksdb;

/** The compression of new files. */
enum Compression { NONE, LZ4, ZSTD }
