using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Tests.Unit.Cli.Commands.Dashboards;

public sealed class ReadOnlyDashboardTests
{
    /// <summary>The proxy and the dashboard's own routes reach the daemon through different HTTP clients.</summary>
    [Theory]
    [InlineData("--read-only", "1")]
    [InlineData("--read-only=false", "")]
    public async Task Every_call_asks_for_redaction_whatever_the_browser_sends(string flag, string header)
    {
        string[] paths = ["/_ping", "/orch/whoami", "/info", "/orch/stacks/shop", "/networks", "/orch/stacks/shop/env"];
        var received = new ConcurrentQueue<string>();
        await using var engine = await FakeEngine.StartAsync();
        foreach (var path in paths)
        {
            engine.On($"GET {path}", (http, _) =>
            {
                received.Enqueue($"{path} {http.Request.Headers["Orch-Redact"]}{http.Request.Headers.Authorization}");
                return http.Response.WriteAsync(path == "/networks" ? "[]" : "{}");
            });
        }

        using var output = new AddressWriter();
        using var stop = new CancellationTokenSource();
        var shell = new Shell
        {
            Out = new(output), Error = new(TextWriter.Null), OpenInput = () => Stream.Null, RawOut = Stream.Null, RawError = Stream.Null,
            Environment = new Dictionary<string, string>(), Folder = "/", Time = TimeProvider.System,
        };
        var command = Task.Run(() => CommandLine.RunAsync(["-H", $"unix://{engine.Socket}", "dashboard", flag], shell, stop.Token));
        Assert.NotSame(command, await Task.WhenAny(command, output.Address.Task));
        var address = await output.Address.Task;
        using var browser = new HttpClient();
        browser.DefaultRequestHeaders.Add("Orch-Redact", "0");
        browser.DefaultRequestHeaders.Add("Authorization", "Bearer other");

        foreach (var page in (Uri[])[address, new(address, "/api/info"), new(address, "/own/stacks/shop/file")])
            await browser.GetByteArrayAsync(page);
        await stop.CancelAsync();
        await Task.WhenAny(command);

        Assert.Equal(paths.Select(path => $"{path} {header}"), received);
    }

    /// <summary>Finds the address that the command prints.</summary>
    private sealed class AddressWriter : TextWriter
    {
        private readonly StringBuilder word = new();

        internal TaskCompletionSource<Uri> Address { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (char.IsWhiteSpace(value) && word.ToString().StartsWith("http://", StringComparison.Ordinal))
                Address.TrySetResult(new(word.ToString()));
            _ = char.IsWhiteSpace(value) ? word.Clear() : word.Append(value);
        }
    }
}
