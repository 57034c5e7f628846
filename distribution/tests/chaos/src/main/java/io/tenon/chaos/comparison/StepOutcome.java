package io.tenon.chaos.comparison;

import io.tenon.chaos.member.MemberProcess;
import io.tenon.harness.RawCalls;
import java.util.Locale;

/**
 * A step with its outcome.
 *
 * @param subject the called method, or the action on the member
 * @param text    the whole request
 */
record StepOutcome(Script.Step step, MemberProcess member, String subject, String text, RawCalls.Reply reply) {
    @Override
    public String toString() {
        return String.format("%3d %s (%s): %s -> %s", step.number(), member.name(), member.kind().name().toLowerCase(Locale.ROOT), text, reply.verdict());
    }
}
