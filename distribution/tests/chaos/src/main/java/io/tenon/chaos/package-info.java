/** Clusters of real processes under load and faults, and a check of what their clients saw. */
package io.tenon.chaos;
