using System.Runtime.CompilerServices;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>The archives of all nodes, by the node's id.</summary>
internal sealed class FakeArchivedLogs : IArchivedLogs
{
    internal Dictionary<string, ArchivedLine[]> Lines { get; } = [];
    internal Dictionary<string, LogGap[]> Gaps { get; } = [];
    internal HashSet<string> Silent { get; } = [];
    internal List<string> Asked { get; } = [];

    public Task<ArchiveSummary> DescribeAsync(ArchiveQuery query, CancellationToken stop)
    {
        Asked.Add(query.Node.Value);
        return Silent.Contains(query.Node.Value)
            ? throw new NodeSilentException("it is silent")
            : Task.FromResult(
                new ArchiveSummary { Sample = Select(query).FirstOrDefault()?.Task, Gaps = Gaps.GetValueOrDefault(query.Node.Value, []) });
    }

    public async IAsyncEnumerable<ArchivedLine> ReadAsync(ArchiveQuery query, [EnumeratorCancellation] CancellationToken stop)
    {
        await Task.Yield();
        foreach (var line in Select(query))
            yield return line;
    }

    private IEnumerable<ArchivedLine> Select(ArchiveQuery query) => Lines.GetValueOrDefault(query.Node.Value, [])
        .Where(line => !query.Recorded.Contains(line.Task.Id) && (query.TaskPrefix is { } prefix
            ? line.Task.Id.Value.StartsWith(prefix, StringComparison.Ordinal)
            : line.Task.Service == query.Service));
}
