using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Each task has written one line, which names its service. No node has an archive.</summary>
internal sealed class SimulatedLogs : ITaskLogs, IArchivedLogs
{
    internal static string LineOf(string service) => $"the output of {service}";

    public IAsyncEnumerable<LogRecord> ReadAsync(ServiceTask task, LogQuery query, CancellationToken stop)
    {
        var line = Encoding.UTF8.GetBytes($"{LineOf(task.ServiceName)}\n");
        return new[] { new LogRecord { Time = task.CreatedAt, Stream = "stdout", Line = line } }.ToAsyncEnumerable();
    }

    public Task<ArchiveSummary> DescribeAsync(ArchiveQuery query, CancellationToken stop) => Task.FromResult(new ArchiveSummary());

    public IAsyncEnumerable<ArchivedLine> ReadAsync(ArchiveQuery query, CancellationToken stop) => AsyncEnumerable.Empty<ArchivedLine>();
}
