package io.tenon.backup.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/** Limits listings and error documents, which the SDK reads into the heap whole. An object has the limit that its reader gives. */
final class AnswerLimit implements ExecutionInterceptor {
    /** A page has 1,000 keys of at most 1 KiB. */
    static final int MAX_ANSWER_BYTES = 4 << 20;

    @Override
    public Optional<InputStream> modifyHttpResponseContent(Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        boolean isObject = context.request() instanceof GetObjectRequest && context.httpResponse().isSuccessful();
        return isObject ? context.responseBody() : context.responseBody().map(LimitedAnswer::new);
    }

    private static final class LimitedAnswer extends FilterInputStream {
        private long readBytes;

        LimitedAnswer(InputStream answer) {
            super(answer);
        }

        @Override
        public int read() throws IOException {
            count(1);
            return super.read();
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int bytes = super.read(buffer, offset, length);
            count(Math.max(bytes, 0));
            return bytes;
        }

        private void count(int bytes) throws IOException {
            readBytes += bytes;
            if (readBytes > MAX_ANSWER_BYTES) {
                throw new IOException("the server's answer has more than " + (MAX_ANSWER_BYTES >> 20) + " MiB");
            }
        }
    }
}
