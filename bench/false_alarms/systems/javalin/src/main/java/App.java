import com.zaxxer.hikari.HikariDataSource;
import io.javalin.Javalin;
import io.javalin.http.Context;
import java.sql.SQLException;
import java.util.ArrayList;

/** Orders in PostgreSQL, served by Javalin. The unique key makes a repeated request harmless. */
public final class App {
  /** The body of a request. */
  public record Order(long number) {}

  private final HikariDataSource pool = new HikariDataSource();

  private App(String url) {
    pool.setJdbcUrl(url);
  }

  private void addOrder(Context context) throws SQLException {
    var order = context.bodyAsClass(Order.class);
    var sql = "INSERT INTO orders (number) VALUES (?) ON CONFLICT DO NOTHING";
    try (var connection = pool.getConnection();
        var insert = connection.prepareStatement(sql)) {
      insert.setLong(1, order.number());
      insert.executeUpdate();
    }
    context.status(201);
  }

  private void listOrders(Context context) throws SQLException {
    var numbers = new ArrayList<Long>();
    try (var connection = pool.getConnection();
        var select = connection.prepareStatement("SELECT number FROM orders");
        var rows = select.executeQuery()) {
      while (rows.next()) {
        numbers.add(rows.getLong(1));
      }
    }
    context.json(numbers);
  }

  /** Serves requests until the process is stopped. */
  public static void main(String[] arguments) {
    var app = new App(System.getenv("JDBC_URL"));
    Javalin.create().post("/orders", app::addOrder).get("/orders", app::listOrders).start(8080);
  }
}
