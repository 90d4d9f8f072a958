import java.nio.charset.StandardCharsets;

/** Logs at each level with each logger of the standard input. The logger "flood" fills the file. */
public class Log {
    static final String TEXT = " \"q\" \\ <&> ]]> \u00e9\nsecond line";

    public static void main(String[] args) throws Exception {
        Runnable flush = args[0].equals("airlift") ? startAirlift() : () -> {};
        for (String name : new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
            Object logger = Class.forName(args[1]).getMethod(args[2], String.class).invoke(null, name);
            Class<?> message = args[0].equals("log4j") ? Object.class : String.class;
            for (int i = name.equals("flood") ? 100 : 1; i > 0; i--) {
                for (String level : args[3].split(",")) {
                    logger.getClass().getMethod(level.toLowerCase(), message).invoke(logger, "event:" + name + ":" + level + TEXT);
                }
                Thread.sleep(5); // Logback checks the size only now and then
            }
        }
        flush.run();
    }

    /** Configures Airlift from config.properties, as a server does. */
    static Runnable startAirlift() throws Exception {
        Class<?> bootstrap = Class.forName("io.airlift.bootstrap.Bootstrap");
        bootstrap.getMethod("initialize").invoke(bootstrap.getConstructor(Iterable.class).newInstance(java.util.List.of()));
        return () -> {
            for (var handler : java.util.logging.Logger.getLogger("").getHandlers()) handler.close();
        };
    }
}
