using Microsoft.Extensions.Logging;
using Orchestrator.Proxy.Control;
using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Storage;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Proxy;

/// <summary>The state that requests and control calls share.</summary>
internal sealed record ProxyParts(ServedTable Table, ConnectionTable Connections, AccessLog AccessLog, MonotonicClock Clock)
{
    internal required OverloadMonitor Overload { get; init; }

    internal required AccessLogFile LogFile { get; init; }

    /// <summary>Switches the log's file on or off, as the table says.</summary>
    internal void FollowLogSetting()
    {
        var wanted = Table.Settings.Config.AccessLog == true ? LogFile : null;
        if (AccessLog.File is null)
            wanted?.Flush();
        AccessLog.File = wanted;
    }
}

/// <summary>One proxy put together, from its start until its last request has ended.</summary>
internal sealed class ProxyServer : IAsyncDisposable
{
    /// <summary>The time for open requests, WebSockets and connections of TCP routes after a handover.</summary>
    internal static readonly TimeSpan HandoverGrace = TimeSpan.FromMinutes(60);

    /// <summary>The same when no proxy follows.</summary>
    internal static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(10);

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan StartLockTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LingerPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly ProxyOptions options;
    private readonly TimeProvider time;
    private readonly ILogger log;
    private readonly ProxyParts parts;
    private readonly HttpFrontend frontend;
    private readonly ProxyController controller;
    private readonly ControlServer control;
    private readonly CancellationTokenSource disposing = new();
    private readonly Task monitoring;

    private ProxyServer(ProxyOptions options, TimeProvider time, ILoggerFactory logs)
    {
        (this.options, this.time, log) = (options, time, logs.CreateLogger<ProxyServer>());
        var (connections, clock) = (new ConnectionTable(options.MaxConnections), new MonotonicClock(time));
        parts = new(new(options), connections, new(), clock)
        {
            Overload = new(connections, options.IsShortOfMemory), LogFile = new(options.LogDirectory, options, clock),
        };
        var files = new TableFiles(options.Directory);
        frontend = new(new(parts, options), new KestrelRefusals(logs, parts.AccessLog, time));
        controller = new(parts, new(options.Listen, frontend.Serve, time, log), files, log);
        control = new(controller, parts.AccessLog, time, log);
        monitoring = parts.Overload.RunAsync(parts.Clock, disposing.Token);
    }

    /// <summary>Returns when the proxy serves. A proxy that runs in the same directory hands over to it.</summary>
    /// <exception cref="IOException">The directory cannot be used, or the running proxy hangs.</exception>
    internal static async Task<ProxyServer> StartAsync(ProxyOptions options, TimeProvider time, ILoggerFactory logs)
    {
        Directory.CreateDirectory(options.Directory, OwnerOnly).UnixFileMode = OwnerOnly;
        await using var starting = await FileLock.WaitAsync(
            Path.Combine(options.Directory, "start.lock"), StartLockTimeout, time, CancellationToken.None);
        var server = new ProxyServer(options, time, logs);
        try
        {
            await server.OpenAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Serves until a handover, a stop call or <paramref name="stop"/>, and then until the open requests have ended.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        await ((Task)controller.Retired).WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await controller.StopAsync();
        var hasSuccessor = await controller.Retired == RetireReason.HandedOver;
        log.Retiring(hasSuccessor ? "a new proxy has taken over" : "the proxy is stopped");
        using var grace = new CancellationTokenSource(hasSuccessor ? HandoverGrace : StopGrace, time);
        using var stopped = CancellationTokenSource.CreateLinkedTokenSource(stop, controller.Erased);
        await using var hurry = hasSuccessor ? stopped.Token.Register(() => grace.CancelAfter(StopGrace)) : default;

        // The first pause lets connections that were just accepted reach the table.
        for (var began = parts.Clock.Now; hasSuccessor;)
        {
            await Task.Delay(LingerPollInterval, time, CancellationToken.None);
            if (parts.Connections.Count == 0 || parts.Clock.Now - began >= options.Linger || stopped.IsCancellationRequested)
                break;
        }

        await frontend.StopAsync(grace.Token);
        if (hasSuccessor && controller.Predecessor is { } predecessor)
            await predecessor.WaitForEndAsync(grace.Token);
    }

    /// <summary>Aborts the requests that are still open.</summary>
    public async ValueTask DisposeAsync()
    {
        await controller.StopAsync();
        await frontend.StopAsync(new CancellationToken(canceled: true));
        await control.DisposeAsync();
        await disposing.CancelAsync();
        await monitoring;
        disposing.Dispose();
        controller.Dispose();
        frontend.Dispose();
        parts.LogFile.Dispose();
    }

    private async Task OpenAsync()
    {
        var handler = new RequestHandler(parts.Table, new(options, parts.Clock), time);
        await frontend.StartAsync(new(handler, parts.AccessLog, parts.Clock, new(options.MaxCompressors)));
        await controller.OpenAsync(options.Directory);
        options.DropPrivileges?.Invoke();
        parts.FollowLogSetting();
        await controller.StartAsync(control.Accept);
    }
}
