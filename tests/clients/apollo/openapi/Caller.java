package apollo.openapi;

import com.ctrip.framework.apollo.openapi.client.ApolloOpenApiClient;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.gson.Gson;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import shared.Commands;

/** Calls a method of apollo-openapi by `name/number of arguments`; `methods` lists them. */
public final class Caller {
  private static final Gson GSON = new Gson();
  private static final Map<String, Method> METHODS = new TreeMap<>();
  private static final Map<String, ApolloOpenApiClient> CLIENTS = new HashMap<>();

  private static Object call(Method method, JsonNode command) throws Exception {
    Object[] arguments = new Object[method.getParameterCount()];
    Arrays.setAll(arguments, n -> GSON.fromJson(
        command.get("arguments").get(n).toString(), method.getGenericParameterTypes()[n]));
    try {
      Object result = method.invoke(CLIENTS.get(command.get("client").asText()), arguments);
      return new ObjectMapper().readTree(GSON.toJson(result));
    } catch (InvocationTargetException problem) {
      throw new Exception(problem.getCause() + ": " + problem.getCause().getCause(), problem);
    }
  }

  public static void main(String[] args) throws Exception {
    for (Method method : ApolloOpenApiClient.class.getDeclaredMethods()) {
      if (method.getModifiers() == Modifier.PUBLIC) {
        METHODS.put(method.getName() + "/" + method.getParameterCount(), method);
      }
    }
    Commands.serve((op, command) -> switch (op) {
      case "methods" -> METHODS.keySet();
      case "connect" -> {
        CLIENTS.put(command.get("client").asText(), ApolloOpenApiClient.newBuilder()
            .withPortalUrl(command.get("url").asText()).withToken(command.get("token").asText())
            .withReadTimeout(30_000).build());
        yield true;
      }
      default -> call(METHODS.get(op), command);
    });
  }
}
