using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Daemon.Routes;

/// <summary>
/// One reading of the access logs of all proxies. Past entries come in the order of their times, and new ones as they arrive. A node that
/// cannot be read is an entry with its name, an error and no status.
/// </summary>
/// <param name="readLines">See <see cref="RemoteEngineClient.ReadLinesAsync"/>.</param>
internal sealed class ClusterAccessLog(
    Func<ClusterState> current, Func<ClusterState, NodeId, string, CancellationToken, IAsyncEnumerable<string>> readLines,
    TimeProvider time)
{
    private static readonly TimeSpan PastTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time until a follower asks a node again, or finds a new one.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly Dictionary<NodeId, LogPosition> logs = [];

    /// <summary>
    /// Selects the entries that the reader may see; null: all. The nodes cannot, so they then send every entry that they keep.
    /// </summary>
    internal Func<AccessLogEntry, bool>? IsVisible { get; init; }

    internal async IAsyncEnumerable<AccessLogEntry> ReadAsync(AccessLogQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        var byNode = await new NodeFanOut(PastTimeout, time).AskEvenDownAsync(
            current().NodesWithProxy.Select(node => LogOf(node, query)).ToList(), ReadPastAsync,
            (log, problem) => [.. log.Past, Failure(log, problem)], stop);
        var past = byNode.SelectMany(entries => entries).ToLookup(entry => entry.Status == 0);
        foreach (var entry in past[true].Concat(past[false].OrderBy(entry => entry.Time).TakeLast(query.Tail ?? int.MaxValue)))
            yield return entry;
        if (!query.Follow)
            yield break;
        var arrived = new Mailbox<AccessLogEntry>(1024, OverflowPolicy.Wait);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var following = FollowAsync(query, arrived, ends.Token);
        try
        {
            await foreach (var entry in arrived.Reader.ReadAllAsync(stop))
                yield return entry;
        }
        finally
        {
            await ends.CancelAsync();
            await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private LogPosition LogOf(Node node, AccessLogQuery query) =>
        logs.GetValueOrDefault(node.Id) ?? (logs[node.Id] = new(node, IsVisible is null ? query : query with { Tail = null }));

    private async Task<List<AccessLogEntry>> ReadPastAsync(LogPosition log, CancellationToken stop)
    {
        await CopyAsync(log, log.Next with { Follow = false }, entry =>
        {
            log.Past.Add(entry);
            return Task.CompletedTask;
        }, stop);
        return log.Past;
    }

    private async Task FollowAsync(AccessLogQuery query, Mailbox<AccessLogEntry> arrived, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                foreach (var log in current().NodesWithProxy.Select(node => LogOf(node, query)).Where(log => log.Reading.IsCompleted))
                    log.Reading = CopyAsync(log, log.Next, entry => arrived.SendAsync(entry, stop).AsTask(), stop);
                await Task.Delay(RetryDelay, time, stop);
            }
        }
        finally
        {
            await Task.WhenAll(logs.Values.Select(log => log.Reading)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CopyAsync(LogPosition log, AccessLogQuery query, Func<AccessLogEntry, Task> send, CancellationToken stop)
    {
        try
        {
            await foreach (var line in readLines(current(), log.Id, ProxyApi.LogPathOf(query), stop))
            {
                var entry = ModelJson.Read<AccessLogEntry>(Encoding.UTF8.GetBytes(line));
                (log.Next, log.HasFailed) = (log.Next with { Tail = null, Since = entry.Time }, false);
                if (IsVisible?.Invoke(entry) != false)
                    await send(entry with { Node = log.Name });
            }
        }
        catch (Exception failure) when (failure is NodeUnreachableException or JsonException)
        {
            if (!log.HasFailed)
                await send(Failure(log, failure.Message));
        }
    }

    private AccessLogEntry Failure(LogPosition log, string reason)
    {
        log.HasFailed = true;
        return new()
        {
            Time = time.GetUtcNow(), Node = log.Name, NodeId = log.Id, Problem = reason,
            Error = $"the access log of this node is missing: {reason}",
        };
    }

    /// <summary>The position in one node's log. Only one call reads it at a time.</summary>
    private sealed class LogPosition(Node node, AccessLogQuery first)
    {
        internal NodeId Id { get; } = node.Id;
        internal string Name { get; } = node.Description?.Hostname is { Length: > 0 } name ? name : node.Id.Value;
        internal AccessLogQuery Next { get; set; } = first;
        internal List<AccessLogEntry> Past { get; } = [];
        internal Task Reading { get; set; } = Task.CompletedTask;

        /// <summary>The failure was reported, and no entry has come since.</summary>
        internal bool HasFailed { get; set; }
    }
}
