/** Selects the bundles of the image that a node runs. */
package io.tenon.cli.profile;
