/** Compression in the block format of LZ4, for the large rows of a store and the objects of a backup. */
package io.tenon.lz4;
