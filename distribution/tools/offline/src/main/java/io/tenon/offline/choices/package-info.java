/** The kept choices of bundles and settings in the data directory of a stopped member. */
package io.tenon.offline.choices;
