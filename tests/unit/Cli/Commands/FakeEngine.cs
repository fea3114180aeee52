using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Orchestrator.Cli.Commands;
using Orchestrator.Server;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>
/// A fake daemon: an HTTP server on a unix socket that sends the test's responses and records the requests; with it, runs of the command
/// line.
/// </summary>
public sealed class FakeEngine : IAsyncDisposable
{
    private readonly WebApplication app;
    private readonly Dictionary<string, Func<HttpContext, string, Task>> handlers = new(StringComparer.Ordinal);

    private TimeProvider clock = TimeProvider.System;

    private FakeEngine(WebApplication app, string socket) => (this.app, Socket) = (app, socket);

    internal string Socket { get; }

    /// <summary><c>METHOD /path?query</c>, decoded, with the body when it is text.</summary>
    internal List<(string Call, string Body)> Calls { get; } = [];

    /// <summary>Responds to the calls that have no response of their own.</summary>
    internal Func<HttpContext, Task>? Otherwise { get; set; }

    /// <summary>The release that the header <c>Server</c> names.</summary>
    internal string Release { get; set; } = "0.15.0";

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
        var watch = new FakeWatch(http, clock);
        foreach (var line in lines)
            await watch.SendAsync(ModelJson.Read<WatchedChanges>(Encoding.UTF8.GetBytes(line)));
        await (http.Request.Query.ContainsKey("change")
            ? watch.RepeatAsync(() => Task.FromResult(new WatchedChanges()))
            : Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, http.RequestAborted))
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
        lock (Calls)
            Calls.Add(($"{http.Request.Method} {http.Request.Path}{Uri.UnescapeDataString(http.Request.QueryString.Value ?? "")}", text));
        http.Response.Headers.Server = $"orch/{Release} (linux)";
        (http.Request.Body, body.Position) = (body, 0);
        await DispatchAsync(http, text);
    }

    private async Task DispatchAsync(HttpContext http, string text)
    {
        var call = $"{http.Request.Method} {http.Request.Path}";
        if (handlers.TryGetValue(call, out var response))
        {
            await response(http, text);
            return;
        }
        if (Otherwise is { } respond)
        {
            await respond(http);
            return;
        }
        await RespondAsEmptyAsync(http);
    }

    /// <summary>Responds as a manager that has only the objects of the test's other responses.</summary>
    internal async Task RespondAsEmptyAsync(HttpContext http)
    {
        var call = $"{http.Request.Method} {http.Request.Path}";
        switch (call.Split('/'))
        {
            case ["GET ", "orch", "watch"]:
                await WatchListsAsync(http);
                return;
            case ["GET ", "orch", "images", .. var image, "lookup"]:
                await http.Response.Body.WriteAsync(ModelJson.Write(await LookUpAsync(string.Join('/', image))));
                return;
            case ["GET ", "orch", "stacks", _, "env" or "mounts"] or ["GET ", "orch", "problems" or "whoami"]:
                await http.Response.WriteAsync("{}");
                return;
            case ["GET ", "orch", "stacks", _, "deploys"] or ["GET ", "orch", "volumes"] or ["POST ", "orch", "stacks", _, "paths"]:
                await http.Response.WriteAsync("[]");
                return;
            case ["POST ", "orch", "stacks", _, "mounts"] or ["POST ", "orch", "volumes", _, "restore", "preview"]:
                await http.Response.WriteAsync("{}");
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

    private Task WatchListsAsync(HttpContext http)
    {
        var watch = new FakeWatch(http, clock);
        return watch.RepeatAsync(async () => watch.Replace(new()
        {
            Services = await ListAsync<Service>("services"), Tasks = await ListAsync<ServiceTask>("tasks"),
            Nodes = await ListAsync<Node>("nodes"),
        }));

        async Task<IReadOnlyList<T>> ListAsync<T>(string kind) =>
            (string?)http.Request.Query[kind] is { } filters && await AskAsync($"/{kind}", filters) is (200, var list)
                ? ModelJson.Read<IReadOnlyList<T>>(list)
                : [];
    }

    private async Task<ImageLookup> LookUpAsync(string image)
    {
        var (status, body) = await AskAsync($"/distribution/{image}/json");
        if (status == 200 && ModelJson.Read<DistributionReply>(body) is var reply)
            return new() { Digest = reply.Descriptor.Digest, Platforms = reply.Platforms };
        var outcome = status switch
        {
            401 or 403 => ImageLookupOutcome.Refused,
            404 => ImageLookupOutcome.NotFound,
            _ => ImageLookupOutcome.Unavailable,
        };
        return new()
        {
            Outcome = outcome, Error = ModelJson.Read<ProblemsReply>(body).Message, IsOnNodes = true,
            IsSilent = outcome == ImageLookupOutcome.Unavailable,
        };
    }

    /// <summary>The test's response to a GET that no client has sent.</summary>
    private async Task<(int Status, byte[] Body)> AskAsync(string path, string filters = "{}")
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Response = { Body = body } };
        (http.Request.Method, http.Request.Path, http.Request.QueryString) = ("GET", path, QueryString.Create("filters", filters));
        await DispatchAsync(http, "");
        await http.Response.BodyWriter.FlushAsync();
        return (http.Response.StatusCode, body.ToArray());
    }

    internal Task<CliResult> RunAsync(params string[] args) => RunAsync(TimeProvider.System, args);

    internal Task<CliResult> RunAsync(TimeProvider time, params string[] args) =>
        Run.OrchAsync(clock = time, ["-H", "unix://" + Socket, .. args]);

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
