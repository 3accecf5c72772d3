import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** PORT, then METHOD COUNT REQUEST as often as wanted: calls one after the other on one
 * channel, with a request in base64. Prints a line for each method: how many calls ended with
 * which status. */
public class Calls {
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException problem) {
            throw new UncheckedIOException(problem);
          }
        }
      };

  public static void main(String[] arguments) throws InterruptedException {
    var channel = ManagedChannelBuilder.forAddress("127.0.0.1", Integer.parseInt(arguments[0]))
        .usePlaintext().build();
    for (int at = 1; at + 2 < arguments.length; at += 3) {
      var method = MethodDescriptor.newBuilder(BYTES, BYTES)
          .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName(arguments[at]).build();
      var request = Base64.getDecoder().decode(arguments[at + 2]);
      Map<Status.Code, Integer> seen = new TreeMap<>();
      for (int left = Integer.parseInt(arguments[at + 1]); left > 0; --left) {
        var code = Status.Code.OK;
        try {
          ClientCalls.blockingUnaryCall(channel, method,
              CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS), request);
        } catch (StatusRuntimeException problem) {
          code = problem.getStatus().getCode();
        }
        seen.merge(code, 1, Integer::sum);
      }
      System.out.println(seen);
    }
    channel.shutdown().awaitTermination(20, TimeUnit.SECONDS);
  }
}
