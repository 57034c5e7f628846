/** The heaviest clients, prefixes and kinds of request of this member. */
package io.tenon.top;
