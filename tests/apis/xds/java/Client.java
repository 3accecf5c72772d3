import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;

/** gRPC's xDS client for Java. For each input line, it calls the target in its argument with that
 * line as the header x-user, and prints the response or the status code. */
public class Client {
  private static final MethodDescriptor.Marshaller<String> TEXT =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(String value) {
          return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
          try {
            return new String(stream.readAllBytes(), UTF_8);
          } catch (IOException problem) {
            throw new UncheckedIOException(problem);
          }
        }
      };
  private static final MethodDescriptor<String, String> NAME =
      MethodDescriptor.newBuilder(TEXT, TEXT).setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test.Backend/Name").build();

  private static String call(Channel channel, String user) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("x-user", Metadata.ASCII_STRING_MARSHALLER), user);
    try {
      return ClientCalls.blockingUnaryCall(
          ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
          NAME, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES), "");
    } catch (StatusRuntimeException problem) {
      System.err.println(problem.getStatus());
      return problem.getStatus().getCode().name();
    }
  }

  public static void main(String[] arguments) {
    var channel = Grpc.newChannelBuilder(arguments[0], InsecureChannelCredentials.create()).build();
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines()
        .forEach(user -> System.out.println(call(channel, user)));
    channel.shutdownNow();
  }
}
