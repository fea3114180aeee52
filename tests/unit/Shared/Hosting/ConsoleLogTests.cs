using System.Text;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Shared.Hosting;

public sealed class ConsoleLogTests
{
    [Fact]
    public void A_log_on_a_full_disk_costs_its_lines_and_says_how_many()
    {
        using var target = new FullDisk();
        using var provider = new ConsoleLog(target, TimeProvider.System);
        using var logs = new LoggerFactory([provider]);
        var log = logs.CreateLogger("Orchestrator.Worker");
        Write(log, "one");
        target.Full = true;
        Write(log, "two");
        Write(log, "three");
        target.Full = false;
        Write(log, "four");
        Assert.Equal(["Worker: one", "Cli.Daemon: 2 lines of this log could not be written", "Worker: four"],
            target.Text.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l[29..]));
    }

    [Fact]
    public void For_journald_each_line_has_the_priority_of_its_event()
    {
        var text = LogLine.WithPriority(LogLine.Text)(default, LogLevel.Warning, "Worker", "<0>a\n<0>b", new IOException("c"));

        Assert.Equal(["<4>0001", "<4>    "], text.TrimEnd('\n').Split('\n').Select(line => line[..7]));
        Assert.True(LogLine.IsJournal("8:123", "socket:[123]"));
        Assert.False(LogLine.IsJournal("8:123", "pipe:[124]") || LogLine.IsJournal(null, "socket:[123]"));
    }

    [Fact]
    public void Users_text_neither_commands_the_terminal_nor_begins_a_line_of_the_log()
    {
        const string text = "a\e[2J\u202e\nb";
        Assert.Equal(
            "1970-01-01T00:00:00.000Z INF Api: a\\u001b[2J\\u202e b\n    System.IO.IOException: a\\u001b[2J\\u202e\n    b\n",
            LogLine.Text(DateTimeOffset.UnixEpoch, LogLevel.Information, "Api", text, new IOException(text)));
        Assert.EndsWith(
            "\"msg\":\"a\\u001B[2J\\u202e\\nb\"}\n", LogLine.Json(DateTimeOffset.UnixEpoch, LogLevel.Information, "Api", text, null),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_of_the_JSON_log_is_one_object()
    {
        var at = new DateTimeOffset(2026, 12, 23, 20, 0, 1, TimeSpan.FromHours(1));
        Assert.Equal(
            """{"time":"2026-12-23T19:00:01.000Z","level":"warning","component":"Worker","msg":"Straße \"a\"\nb","error":"System.IO.IOException: full"}""" + "\n",
            LogLine.Json(at, LogLevel.Warning, "Worker", "Straße \"a\"\nb", new IOException("full")));
    }

    [Fact]
    public void The_level_changes_while_the_log_is_in_use()
    {
        var text = new StringWriter();
        var filter = new LogFilter(LogLevel.Information);
        using var provider = new ConsoleLog(text, TimeProvider.System);
        using var logs = provider.Factory(filter);
        var (ours, theirs) = (logs.CreateLogger("Orchestrator.Worker"), logs.CreateLogger("Microsoft.AspNetCore"));
        Assert.False(ours.IsEnabled(LogLevel.Debug));
        filter.Change(LogLevel.Debug);
        Assert.True(ours.IsEnabled(LogLevel.Debug));
        Assert.False(theirs.IsEnabled(LogLevel.Information));
        filter.Change(LogLevel.Error);
        Assert.False(ours.IsEnabled(LogLevel.Warning));
        Assert.False(theirs.IsEnabled(LogLevel.Warning));
    }

    private static void Write(ILogger log, string line) => log.Log(LogLevel.Warning, default, line, null, (text, _) => text);

    private sealed class FullDisk : TextWriter
    {
        internal bool Full { get; set; }

        internal StringBuilder Text { get; } = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(string? value)
        {
            if (Full)
                throw new IOException("No space left on device");
            Text.Append(value);
        }
    }
}
