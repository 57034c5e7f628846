/** The part of the console's API that is about keys: folders, values, history, watches, and the permissions for them. */
package io.tenon.console.keys;
