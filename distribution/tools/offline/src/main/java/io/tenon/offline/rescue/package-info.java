/** Checks a data directory, and makes a new one from what a damaged one still holds. */
package io.tenon.offline.rescue;
