/** Makes a storage engine of an ordered map with transactions. A bundle embeds this package, and extends {@link io.tenon.mapengine.MapEngine}. */
package io.tenon.mapengine;
