/** Bundles that are updated, deployed, stopped or left out while clients work. */
package io.tenon.blackbox.update;
