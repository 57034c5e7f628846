/** What clients did and saw in a round, and the checks of it. */
package io.tenon.chaos.history;
