using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>Turns a line's details into <c>web.1.abcdefghijkl@host    | </c>. Asks the daemon only once for each task and node.</summary>
internal sealed class LogNames(Invocation call)
{
    private const string Prefix = "com.docker.swarm.";
    private readonly Dictionary<string, string> known = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> hosts = new(StringComparer.Ordinal);

    /// <summary>Shows the ids of services and nodes instead of their names.</summary>
    internal bool NoResolve { get; init; }

    /// <summary>Shows full ids.</summary>
    internal bool NoTrunc { get; init; }

    /// <summary>Leaves out the tasks' ids.</summary>
    internal bool NoTaskIds { get; init; }

    internal async Task<ReadOnlyMemory<byte>> PrefixAsync(ReadOnlyMemory<byte> line, bool timestamps, CancellationToken stop)
    {
        // "[TIMESTAMP ]k=v,k=v MESSAGE", as the daemon writes with details=1.
        var text = Encoding.UTF8.GetString(line.Span);
        var parts = text.Split(' ', timestamps ? 3 : 2);
        var details = parts.Length > 1 ? parts[^2] : "";
        if (!details.Contains(Prefix + "task.id", StringComparison.Ordinal))
            return line;
        if (!known.TryGetValue(details, out var prefix))
            known[details] = prefix = ControlCharacters.Escape(await NameAsync(details, stop));
        var time = timestamps ? parts[0] + " " : "";
        return Encoding.UTF8.GetBytes($"{time}{prefix}    | {parts[^1]}");
    }

    private async Task<string> NameAsync(string details, CancellationToken stop)
    {
        var pairs = details.Split(',').Select(p => p.Split('=', 2)).Where(p => p.Length == 2)
            .ToDictionary(p => p[0], p => Uri.UnescapeDataString(p[1]), StringComparer.Ordinal);
        var (taskId, nodeId, serviceId) = (pairs.GetValueOrDefault(Prefix + "task.id", ""), pairs.GetValueOrDefault(Prefix + "node.id", ""),
            pairs.GetValueOrDefault(Prefix + "service.id", ""));
        var shortId = CellFormat.Id(taskId, NoTrunc);
        if (NoResolve)
            return $"{serviceId}.{shortId}@{nodeId}";
        try
        {
            var name = pairs.GetValueOrDefault(Prefix + "task.name") ?? await AskForNameAsync(serviceId, taskId, stop);
            if (!hosts.TryGetValue(nodeId, out var host))
                hosts[nodeId] = host = (await call.Client.GetAsync<Node>($"/nodes/{nodeId}", stop)).Description?.Hostname ?? nodeId;
            return $"{name}{(NoTaskIds ? "" : "." + shortId)}@{host}";
        }
        catch (EngineException e) when (e.Status == 404)
        {
            // The task may have been removed from the history while its log can still be read.
            return $"{serviceId}.{shortId}@{nodeId}";
        }
    }

    private async Task<string> AskForNameAsync(string serviceId, string taskId, CancellationToken stop)
    {
        var task = await call.Client.GetAsync<ServiceTask>($"/tasks/{taskId}", stop);
        return $"{(await call.ServiceAsync(serviceId, stop)).Spec.Name}.{TaskSlotKey.From(task)}";
    }
}
