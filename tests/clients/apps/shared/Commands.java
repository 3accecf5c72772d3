package shared;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Scanner;

/** The lines of an adapter (../../README.md), one command at a time. */
public final class Commands {
  public interface Handler {
    Object run(String op, JsonNode command) throws Exception;
  }

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final PrintStream OUTPUT = System.out;

  public static void serve(Handler handler) throws Exception {
    System.setOut(System.err); // what libraries print must not mix with answers
    Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
    while (input.hasNextLine()) {
      JsonNode command = JSON.readTree(input.nextLine());
      JsonNode id = command.get("id");
      try {
        say(Map.of("id", id, "value", handler.run(command.get("op").asText(), command)));
      } catch (Exception problem) {
        problem.printStackTrace();
        say(Map.of("id", id, "error", problem.toString()));
      }
    }
    Runtime.getRuntime().halt(0); // their threads would keep the process
  }

  public static void tell(String tag, String content) {
    say(Map.of("event", "change", "tag", tag, "content", content));
  }

  private static void say(Map<String, Object> message) {
    OUTPUT.println(JSON.valueToTree(message).toString());
  }
}
