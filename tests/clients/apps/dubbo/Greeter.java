package dubbo;

public interface Greeter {
  String greet(String name);
}
