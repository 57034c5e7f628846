/** A limit on the keys that one request of a client may delete. */
package io.tenon.delete.limit;
