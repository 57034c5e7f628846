/** {@code chaos shapes}: generated loads on a small heap, each at two sizes. No load may end a member, or cost much more than its size. */
package io.tenon.chaos.shape;
