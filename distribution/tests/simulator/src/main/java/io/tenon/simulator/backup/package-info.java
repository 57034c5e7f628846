/** The continuous backup on members with a modelled log: its target, its faults, the true states, and the checks of its promises (ADR 9). */
package io.tenon.simulator.backup;
