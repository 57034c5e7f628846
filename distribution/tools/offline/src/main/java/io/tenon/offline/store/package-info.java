/** The data directory of a stopped member: its folders, its log and its store. */
package io.tenon.offline.store;
