/** The part of the console's API that is about the node and its cluster: members, charts, bundles and the storage engine. */
package io.tenon.console.node;
