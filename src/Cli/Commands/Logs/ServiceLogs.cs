using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Names;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary><c>orch service logs</c>: every line begins with the task and the node that wrote it.</summary>
internal static class ServiceLogs
{
    internal static Command Create(Shell shell)
    {
        var flags = new ServiceLogFlags();
        var name = Flags.One("SERVICE|TASK");
        var run = Flags.Text("--run", "Show only this run of a job (see \"orch service runs\")", "uint");
        return new Command("logs", "Fetch the logs of a service or task").WithAction(shell, [.. flags.All, run, name], async (call, stop) =>
        {
            if (FlagValues.Count(call, run) is { } number)
                return await WriteAsync(call, flags, PathOf(await call.ServiceAsync(call.Get(name), stop), number), stop);
            return await FindAsync(call, call.Get(name), stop) is { } found
                ? await WriteAsync(call, flags, found, stop)
                : await TryWriteAsync(call, flags, call.Get(name), stop)
                    ?? await WriteArchivedAsync(call, flags, call.Get(name), stop);
        });
    }

    /// <summary>The nodes may have the log of a task that the cluster no longer lists, or of a service that has left its stack.</summary>
    private static async Task<int> WriteArchivedAsync(Invocation call, ServiceLogFlags flags, string name, CancellationToken stop) =>
        await TryWriteRouteAsync(call, flags, $"/tasks/{EngineClient.Name(name)}/logs", stop)
        ?? await TryWriteRouteAsync(call, flags, $"/services/{EngineClient.Name(name)}/logs", stop)
        ?? throw new EngineException(404, $"no such task or service: {name}", []);

    private static async Task<int?> TryWriteRouteAsync(Invocation call, ServiceLogFlags flags, string route, CancellationToken stop)
    {
        try
        {
            return await WriteAsync(call, flags, route, stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return null;
        }
    }

    /// <summary>Prints the output of a job's run until its end. The lines name their tasks only if the run can have several.</summary>
    internal static Task FollowRunAsync(Invocation call, Service job, int run, CancellationToken stop)
    {
        var names = job.Spec.Mode.ReplicatedJob is { TotalCompletions: null or 1 } ? null : new LogNames(call) { NoTaskIds = true };
        var path = $"{PathOf(job, (ulong)run)}&stdout=1&stderr=1&notices=1&follow=1{(names is null ? "" : "&details=1")}";
        return CopyAsync(call, path, names, false, null, stop);
    }

    /// <summary>Prints the logs of the service or stack that a name means, and returns the exit code. Null if it means neither.</summary>
    internal static async Task<int?> TryWriteAsync(Invocation call, ServiceLogFlags flags, string name, CancellationToken stop) =>
        await call.InterpretAsync(name, stop) switch
        {
            [] => null,
            [var service] => await WriteAsync(call, flags, PathOf(service), stop),
            _ => await new StackLogs(call, flags).RunAsync(name, stop),
        };

    private static async Task<int> WriteAsync(Invocation call, ServiceLogFlags flags, string route, CancellationToken stop)
    {
        flags.Check(call);
        var path = flags.Path(call, route);
        var search = flags.BeginSearch(call);
        var names = flags.IsRaw(call) ? null : flags.Names(call);
        await CopyAsync(call, path, names, flags.Common.Timestamps(call), search, stop);
        await call.WarnAsync(search is null ? [] : [search.Describe()]);
        return 0;
    }

    /// <param name="route">Asks for notices, so the response has frames also for a terminal.</param>
    /// <param name="names">Null: the lines are printed as they come.</param>
    private static async Task CopyAsync(
        Invocation call, string route, LogNames? names, bool timestamps, SearchResult? search, CancellationToken stop)
    {
        using var response = await call.Client.OpenAsync(HttpMethod.Get, route, null, stop);
        await using var stream = await response.Content.ReadAsStreamAsync(stop);
        using var output = new LogOutput(call.Shell.RawOut, call.Shell.RawError);
        await using var frames = new ReadAheadStream(stream, output.Flush);
        await LogDemultiplexer.CopyAsync(frames, async (kind, text) =>
        {
            if (search?.Take(kind, text) == false)
                return;
            if (kind == LogFrames.NoticeKind)
            {
                output.Flush();
                await LogLines.WriteNoticeAsync(call, text);
                return;
            }

            var line = names is null ? text : LogLines.WithLineEnd(await names.PrefixAsync(text, timestamps, stop));
            output.Write(kind, line.Span);
        }, stop);
    }

    private static string PathOf(Service service, ulong? run = null) =>
        $"/services/{service.Id.Value}/logs{(run is null ? "" : $"?run={run}")}";

    private static async Task<string?> FindAsync(Invocation call, string name, CancellationToken stop)
    {
        try
        {
            return PathOf(await call.ServiceAsync(name, stop));
        }
        catch (EngineException e) when (e.Status == 404)
        {
            try
            {
                var task = await call.Client.GetAsync<ServiceTask>($"/tasks/{EngineClient.Name(name)}", stop);
                return $"/tasks/{task.Id.Value}/logs";
            }
            catch (EngineException inner) when (inner.Status == 404)
            {
                return null;
            }
        }
    }
}
