using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The commands that print logs, with outputs that record their writes.</summary>
public sealed class LogOutputTests
{
    private const string Service = """{"ID":"s","Spec":{"Name":"shop_web"}}""";

    private readonly List<(string Stream, string Text)> writes = [];
    private readonly TaskCompletionSource firstWrite = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static TheoryData<string> Commands => ["logs web", "service logs --raw shop_web", "stack logs --raw shop"];

    [Theory]
    [InlineData("logs web")]
    [InlineData("service logs --raw shop_web")]
    public async Task A_long_log_is_printed_in_blocks(string command)
    {
        var lines = Enumerable.Range(1, 10_000).Select(n => $"line {n}\n").ToList();

        await RunAsync(command, http => SendAsync(http, [.. lines.Select(line => (1, line))]));

        Assert.Equal(string.Concat(lines), string.Concat(writes.Select(write => write.Text)));
        Assert.InRange(writes.Count, 1, lines.Count / 50);
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task The_lines_of_both_streams_keep_their_order(string command)
    {
        await RunAsync(command, http => SendAsync(http, (1, "a\n"), (2, "b\n"), (1, "c\n")));

        Assert.Equal([("out", "a\n"), ("error", "b\n"), ("out", "c\n")], writes);
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task A_line_is_printed_before_the_next_one_arrives(string command)
    {
        await RunAsync(command, async http =>
        {
            await SendAsync(http, (1, "a\n"));
            await firstWrite.Task.WaitAsync(TestTimeout.Default);
            await SendAsync(http, (1, "b\n"));
        });

        Assert.Equal([("out", "a\n"), ("out", "b\n")], writes);
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task The_lines_before_a_failure_are_printed(string command)
    {
        await RunAsync(command, http => SendAsync(http, (1, "a\n"), (3, "the node is away\n")), exitCode: 1);

        Assert.Equal([("out", "a\n")], writes);
    }

    private static Task SendAsync(HttpContext http, params (int Kind, string Text)[] lines) => http.Response.Body.WriteAsync(
        lines.SelectMany(line => (byte[])[(byte)line.Kind, 0, 0, 0, 0, 0, 0, (byte)line.Text.Length, .. Encoding.ASCII.GetBytes(line.Text)])
            .ToArray()).AsTask();

    private async Task RunAsync(string command, Func<HttpContext, Task> sendLog, int exitCode = 0)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", $"[{Service}]").On("GET /services/shop_web", Service)
            .On("GET /containers/web/logs", (http, _) => sendLog(http)).On("GET /services/s/logs", (http, _) => sendLog(http));
        using RecordingStream output = new(this, "out"), error = new(this, "error");
        var shell = new Shell
        {
            Out = new(TextWriter.Null), Error = new(TextWriter.Null), OpenInput = () => Stream.Null, RawOut = output, RawError = error,
            Environment = new Dictionary<string, string>(StringComparer.Ordinal), Folder = "/", Time = TimeProvider.System,
        };
        string[] words = ["-H", $"unix://{engine.Socket}", .. command.Split(' ')];
        Assert.Equal(exitCode, await Task.Run(() => CommandLine.RunAsync(words, shell, TestContext.Current.CancellationToken)));
    }

    private sealed class RecordingStream(LogOutputTests test, string name) : ForwardStream
    {
        public override bool CanWrite => true;

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            test.writes.Add((name, Encoding.ASCII.GetString(buffer)));
            test.firstWrite.TrySetResult();
        }
    }
}
