import java.io.*;
import java.util.*;

// Reads lines of "charset base64" and prints each one's properties as a JSON object.
public class ReadProperties {
  public static void main(String[] args) throws IOException {
    for (Scanner in = new Scanner(System.in); in.hasNextLine(); ) {
      String[] fields = in.nextLine().split(" ", 2);
      Properties properties = new Properties();
      properties.load(new StringReader(new String(Base64.getDecoder().decode(fields[1]), fields[0])));
      StringJoiner object = new StringJoiner(",", "{", "}");
      properties.forEach((key, value) -> object.add(quote(key) + ":" + quote(value)));
      System.out.println(object);
    }
  }

  static String quote(Object text) {
    StringBuilder out = new StringBuilder("\"");
    for (char c : text.toString().toCharArray()) {
      out.append("\\u").append(Integer.toHexString(0x10000 | c).substring(1));
    }
    return out + "\"";
  }
}
