package io.tenon.api.v2;

/**
 * Takes the place of the answer of a read that needs more memory than the caller has. The caller reserves the memory, and calls {@link V2Tree#read}. After a
 * logged read that call is linearizable too, because this member has applied the entry.
 *
 * @param sizeBytes the memory for the answer, with its values, which it keeps in the heap even if the tree replaces them
 */
public record V2LargeAnswer(long sizeBytes, long index) implements V2Result {
}
