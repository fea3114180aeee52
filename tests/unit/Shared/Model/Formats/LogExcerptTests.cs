using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model.Formats;

public sealed class LogExcerptTests
{
    [Theory]
    [InlineData("Error: Cannot find module 'left-pad'", "    at load (/app/server.js:1:1)", "  code: 'MODULE_NOT_FOUND'\n}\n\nNode.js v22")]
    [InlineData("Traceback (most recent call last):", "  File \"app.py\", line 3\n    main()", "KeyError: 'wbe'")]
    [InlineData("panic: nil map\n\ngoroutine 1 [running]:", "main.run(0x1)\n\t/src/main.go:12 +0x1d", "exit status 2")]
    [InlineData("PHP Fatal error:  Uncaught PDOException\nStack trace:", "#1 /app/index.php(3): connect()", "  thrown in /app/db.php")]
    [InlineData("Exception in thread \"main\"\n\tat a.B(B.java:1)\nCaused by: no driver", "\tat a.B.run(B.java:2)", "\t... 12 more")]
    public void The_lines_before_and_after_a_long_stack_trace_are_kept(string before, string frame, string after)
    {
        string[] log = [.. Enumerable.Repeat("GET / 200", 100), before, .. Enumerable.Repeat(frame, 60), after];
        var shown = LogExcerpt.Select(string.Join('\n', log).Split('\n'));
        Assert.InRange(shown.Count, 1, 20);
        Assert.Contains(before, string.Join('\n', shown), StringComparison.Ordinal);
        Assert.EndsWith(after, string.Join('\n', shown), StringComparison.Ordinal);
        Assert.Single(shown, line => line.EndsWith(" more lines", StringComparison.Ordinal));
    }

    [Fact]
    public void A_short_log_stays_whole()
    {
        string[] log = ["Error", .. Enumerable.Repeat("    at load", 17)];
        Assert.Equal(log, LogExcerpt.Select(log));
    }
}
