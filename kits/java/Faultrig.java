// A node of a distributed system that faultrig runs, simulates and replays: see Register.java.
//
// `run` calls the given function whenever the node starts, many times while the program runs. Keep
// values in that function or on the disk, never in a static field. Handlers must not look at real
// clocks, draw other random numbers than `node.random`, or start threads.
import static java.util.stream.Collectors.joining;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.function.Consumer;
import java.util.regex.*;

@SuppressWarnings("unchecked")
public final class Faultrig {
  /** JSON is made of Map, List, String, Long, Double, Boolean and null. */
  public record Message(String src, Map<String, Object> body) {}

  public static final class Node {
    public final String id;
    public final List<String> ids; // all nodes, this one included
    public final List<String> bugs; // planted bugs that are switched on
    public final Map<String, Object> options; // of the manifest
    public final Random random;
    public Duration now; // since some time of the node's own; it alone measures lengths of time
    public Duration wallTime; // since 1970

    private final Map<String, Object> disk;
    private final Map<Object, Consumer<Message>> handlers = new HashMap<>();
    private final Map<Long, Consumer<Message>> replies = new HashMap<>();
    private final Map<Long, Runnable> timers = new HashMap<>(), writes = new HashMap<>();
    private long lastMessage, lastWrite;
    private final StringBuilder said = new StringBuilder();

    private Node(Map<String, Object> init) {
      var told = (Map<String, Object>) init.get("stepped");
      id = (String) init.get("node_id");
      ids = (List<String>) init.get("node_ids");
      bugs = (List<String>) told.get("bugs");
      options = (Map<String, Object>) told.get("options");
      random = new Random((Long) told.get("seed"));
      disk = (Map<String, Object>) told.get("disk");
    }

    public void on(String type, Consumer<Message> handler) {
      handlers.put(type, handler);
    }

    /** Messages may be lost, late, doubled or out of order. */
    public void send(String dest, Map<String, Object> body) {
      say(object("src", id, "dest", dest, "body", body));
    }

    /** Sends a request; `onReply` gets its answer, if one ever comes. */
    public void ask(String dest, Map<String, Object> body, Consumer<Message> onReply) {
      replies.put(++lastMessage, onReply);
      body.put("msg_id", lastMessage);
      send(dest, body);
    }

    public void reply(Message request, Map<String, Object> body) {
      body.put("in_reply_to", request.body.get("msg_id"));
      send(request.src, body);
    }

    /** Calls it once, so much later; returns a number for `cancel`. */
    public long timer(Duration after, Runnable callback) {
      long free = 0;
      while (timers.containsKey(free)) free++;
      timers.put(free, callback);
      say(object("timer", free, "after", after.toNanos()));
      return free;
    }

    public void cancel(long timer) {
      if (timers.remove(timer) != null) say(object("cancel", timer));
    }

    /** A line of the node's trace, which reports show. */
    public void log(String event, Map<String, Object> fields) {
      say(object("event", event, "fields", fields));
    }

    /** The records of a file as the node found them, without one that a crash cut off. */
    public List<Object> read(String file) {
      List<Object> records = new ArrayList<>();
      for (String line : ((String) disk.getOrDefault(file, "")).split("\n")) {
        try {
          records.add(((List<?>) Faultrig.read(TOKEN.matcher(line))).get(0));
        } catch (RuntimeException torn) {
          // an empty line, or the end of a write that nobody was promised
        }
      }
      return records;
    }

    /** Adds a record; `then` runs once it is safe: only then may anybody be promised anything. */
    public void append(String file, Object record, Runnable then) {
      writes.put(++lastWrite, then);
      // The line break comes first, so that a torn record never runs into the next one; in brackets
      // no beginning of a record is a record.
      String text = "\n" + write(Collections.singletonList(record));
      say(object("append", file, "text", text, "id", lastWrite));
    }

    private void say(Object effect) {
      said.append(write(effect)).append('\n');
    }

    private void take(Map<String, Object> given) {
      if (given.containsKey("timer")) {
        timers.remove(given.get("timer")).run();
      } else if (given.containsKey("written")) {
        writes.remove(given.get("written")).run();
      } else {
        var message = new Message((String) given.get("src"), (Map<String, Object>) given.get("body"));
        Object asked = message.body.get("in_reply_to");
        var handler = asked != null ? replies.remove(asked) : handlers.get(message.body.get("type"));
        if (handler != null) handler.accept(message);
        else if (asked == null) reply(message, object("type", "error", "code", 10, "text", "not supported"));
      }
    }
  }

  /** An object of names and values in turn, which can be added to. */
  public static Map<String, Object> object(Object... fields) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < fields.length; i += 2) object.put((String) fields[i], fields[i + 1]);
    return object;
  }

  /** Serves as a node until standard input ends. */
  public static void run(Consumer<Node> main) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    Node node = null;
    for (String line; (line = in.readLine()) != null; ) {
      var given = (Map<String, Object>) read(TOKEN.matcher(line));
      var body = (Map<String, Object>) given.getOrDefault("body", Map.of());
      boolean begins = "init".equals(body.get("type"));
      if (begins) node = new Node(body);
      node.now = Duration.ofNanos((Long) given.get("now"));
      if (begins) node.lastMessage = node.now.toNanos(); // answers to an earlier life find nobody
      node.wallTime = Duration.ofNanos((Long) given.get("wall"));
      if (begins) {
        node.reply(new Message((String) given.get("src"), body), object("type", "init_ok", "stepped", true));
        main.accept(node);
      } else {
        node.take(given);
      }
      node.say(object("done", given.get("step")));
      out.print(node.said);
      out.flush();
      node.said.setLength(0);
    }
  }

  private static final Pattern SPECIAL = Pattern.compile("[\"\\\\\\x00-\\x1f]");
  private static final Pattern ESCAPED = Pattern.compile("\\\\(?:u(....)|.)");
  // A text, a bracket or a word; commas and colons only stand between them.
  private static final Pattern TOKEN =
      Pattern.compile("\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"|[\\[\\]{}]|[^\\s\\[\\]{}:,\"]++");
  private static final Object END = new Object(); // of a list or an object

  private static String write(Object json) {
    if (json instanceof List<?> list) return list.stream().map(Faultrig::write).collect(joining(",", "[", "]"));
    if (json instanceof Map<?, ?> map) {
      return map.entrySet().stream().map(field -> write(field.getKey()) + ":" + write(field.getValue()))
          .collect(joining(",", "{", "}"));
    }
    if (!(json instanceof String text)) return String.valueOf(json);
    return '"' + SPECIAL.matcher(text).replaceAll(c -> String.format("\\\\u%04x", (int) c.group().charAt(0))) + '"';
  }

  private static Object read(Matcher tokens) {
    if (!tokens.find()) throw new IllegalArgumentException("unexpected end of JSON input");
    String token = tokens.group();
    if (token.equals("]") || token.equals("}")) return END;
    if (token.equals("[")) {
      List<Object> list = new ArrayList<>();
      for (Object item; (item = read(tokens)) != END; ) list.add(item);
      return list;
    }
    if (token.equals("{")) {
      Map<String, Object> map = new LinkedHashMap<>();
      for (Object name; (name = read(tokens)) != END; ) map.put((String) name, read(tokens));
      return map;
    }
    if (token.startsWith("\"")) {
      return ESCAPED.matcher(token.substring(1, token.length() - 1)).replaceAll(c -> Matcher.quoteReplacement(
          c.group(1) == null ? c.group().translateEscapes() : Character.toString(Integer.parseInt(c.group(1), 16))));
    }
    if (token.equals("null")) return null;
    if (token.equals("true") || token.equals("false")) return token.equals("true");
    return token.matches("-?\\d+") ? (Object) Long.valueOf(token) : Double.valueOf(token);
  }
}
