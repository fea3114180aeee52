using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Commands;
using Orchestrator.Server;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>
/// A fake daemon: an HTTP server on a unix socket that sends the test's responses and records the requests; with it, runs of the command
/// line.
/// </summary>
public sealed class FakeEngine : IAsyncDisposable
{
    private readonly WebApplication app;
    private readonly Dictionary<string, Func<HttpContext, string, Task>> handlers = new(StringComparer.Ordinal);

    private FakeEngine(WebApplication app, string socket) => (this.app, Socket) = (app, socket);

    internal string Socket { get; }

    /// <summary><c>METHOD /path?query</c>, decoded, with the body when it is text.</summary>
    internal List<(string Call, string Body)> Calls { get; } = [];

    /// <summary>Responds to the calls that have no response of their own.</summary>
    internal Func<HttpContext, Task>? Otherwise { get; set; }

    internal static async Task<FakeEngine> StartAsync()
    {
        var socket = Path.Combine(Path.GetTempPath(), $"orch-fake-{Guid.NewGuid():N}.sock");
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.ListenUnixSocket(socket));
        var built = builder.Build();
        var fake = new FakeEngine(built, socket);
        built.Run(fake.RespondAsync);
        await built.StartAsync();
        return fake;
    }

    internal FakeEngine On(string call, string json, int status = 200) => On(call, async (http, _) =>
    {
        http.Response.StatusCode = status;
        if (json.Length == 0)
            return; // after a status like 204 even an empty body ends the connection
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(json);
    });

    /// <summary>Responds to <c>GET /orch/watch</c> with these lines, and keeps the response open until the client leaves.</summary>
    internal FakeEngine OnWatch(params string[] lines) => On("GET /orch/watch", async (http, _) =>
    {
        foreach (var line in lines)
        {
            await http.Response.WriteAsync(line + "\r\n");
            await http.Response.Body.FlushAsync();
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, http.RequestAborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    });

    internal FakeEngine On(string call, Func<HttpContext, string, Task> response)
    {
        handlers[call] = response;
        return this;
    }

    private async Task RespondAsync(HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        var text = Encoding.UTF8.GetString(body.ToArray());
        var call = $"{http.Request.Method} {http.Request.Path}";
        lock (Calls)
            Calls.Add((call + Uri.UnescapeDataString(http.Request.QueryString.Value ?? ""), text));
        if (handlers.TryGetValue(call, out var response))
        {
            await response(http, text);
            return;
        }
        if (Otherwise is { } respond)
        {
            (http.Request.Body, body.Position) = (body, 0);
            await respond(http);
            return;
        }
        if (call.StartsWith("GET /images/", StringComparison.Ordinal))
        {
            await http.Response.WriteAsync("""{"Id":"sha256:0"}"""); // every image was made on this host
            return;
        }
        http.Response.StatusCode = 404;
        await http.Response.WriteAsync($$"""{"message":"page not found: {{call}}"}""");
    }

    internal Task<CliResult> RunAsync(params string[] args) => RunAsync(TimeProvider.System, args);

    internal Task<CliResult> RunAsync(TimeProvider time, params string[] args) => Run.OrchAsync(time, ["-H", "unix://" + Socket, .. args]);

    /// <summary>Runs with both outputs on a terminal of this width, without colours.</summary>
    internal Task<CliResult> RunOnTerminalAsync(int columns, params string[] args) =>
        Run.OnTerminalAsync(columns, ["-H", "unix://" + Socket, .. args], ("NO_COLOR", "1"));

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
        File.Delete(Socket);
    }
}

internal sealed record CliResult(int Code, string Out, string Error);

internal static class Run
{
    internal static Task<CliResult> OrchAsync(
        string[] args, string folder = "/", string input = "", params (string Name, string Value)[] environment) =>
        OrchAsync(TimeProvider.System, args, folder, input, environment);

    internal static Task<CliResult> OrchAsync(
        TimeProvider time, string[] args, string folder = "/", string input = "", params (string Name, string Value)[] environment) =>
        RunAsync(time, args, folder, input, columns: null, environment);

    internal static Task<CliResult> OnTerminalAsync(int columns, string[] args, params (string Name, string Value)[] environment) =>
        RunAsync(TimeProvider.System, args, "/", "", columns, environment);

    /// <summary>The input is a terminal too, at which a person types the text.</summary>
    internal static Task<CliResult> WithPersonAsync(string typed, string[] args, params (string Name, string Value)[] environment) =>
        RunAsync(TimeProvider.System, args, "/", typed, 120, environment);

    private static async Task<CliResult> RunAsync(
        TimeProvider time, string[] args, string folder, string input, int? columns, (string Name, string Value)[] environment)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        using var rawOut = new MemoryStream();
        using var rawError = new MemoryStream();
        var shell = new Shell
        {
            Out = new(output),
            Error = new(error),
            OpenInput = () => new MemoryStream(Encoding.UTF8.GetBytes(input)),
            RawOut = rawOut,
            RawError = rawError,
            Environment = environment.ToDictionary(e => e.Name, e => e.Value, StringComparer.Ordinal),
            Folder = folder,
            Time = time,
            IsTerminal = columns is not null,
            ErrorIsTerminal = columns is not null,
            InputIsTerminal = columns is not null && input.Length > 0,
            Terminal = new FakeTerminal(columns ?? 0),
            HostCommands = new HostCommands(),
        };
        // It makes blocking calls on its process's main thread: here it gets a thread too, so that the pool's are left to the server.
        var stop = TestContext.Current.CancellationToken;
        var code = await Task.Factory.StartNew(() => CommandLine.RunAsync(args, shell, stop).GetAwaiter().GetResult(),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return new CliResult(code, output + Encoding.UTF8.GetString(rawOut.ToArray()), error + Encoding.UTF8.GetString(rawError.ToArray()));
    }
}
