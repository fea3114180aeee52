using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>A fake manager that the tests control.</summary>
internal sealed class FakeManager : IDispatcher
{
    private readonly Lock guard = new();
    private Channel<Assignments> stream = Channel.CreateUnbounded<Assignments>();
    private ulong sequence;
    private int sessions;

    internal ConcurrentDictionary<TaskId, ServiceTaskStatus> Last { get; } = new();
    internal ConcurrentDictionary<TaskId, ConcurrentQueue<TaskState>> History { get; } = new();
    internal IReadOnlyDictionary<TaskId, TaskState> States => Last.ToDictionary(l => l.Key, l => l.Value.State);
    internal ConcurrentQueue<UnpublishReport> Unpublished { get; } = new();
    internal int FailReports { get; set; }

    /// <summary>A report with a state of this task is refused.</summary>
    internal TaskId? Refuses { get; set; }

    internal int Sessions => sessions;

    internal void Send(
        bool complete, IReadOnlyList<TaskAssignment> tasks, EndpointTable? endpoints = null, IReadOnlyList<TaskId>? removed = null,
        IReadOnlyList<Orchestrator.Shared.Model.Network>? networks = null)
    {
        lock (guard)
        {
            stream.Writer.TryWrite(new Assignments
            {
                SessionId = "s",
                Sequence = ++sequence,
                Complete = complete,
                Tasks = tasks,
                Endpoints = endpoints ?? (complete ? new() { Version = 0 } : null),
                RemovedTasks = removed ?? [],
                Networks = networks,
                Logins = Logins,
            });
        }
    }

    /// <summary>The registry credentials for the next message.</summary>
    internal IReadOnlyList<AssignedLogin> Logins { get; set; } = [];

    internal void Send(Assignments message)
    {
        lock (guard)
            stream.Writer.TryWrite(message);
    }

    internal void Break()
    {
        lock (guard)
        {
            stream.Writer.TryComplete(new IOException("the connection broke"));
            stream = Channel.CreateUnbounded<Assignments>();
        }
    }

    public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        Channel<Assignments> mine;
        lock (guard)
        {
            mine = stream;
            sessions++;
        }

        await foreach (var assignments in mine.Reader.ReadAllAsync(stop))
            yield return assignments;
    }

    internal TimeSpan Period { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The number of the message whose endpoints the node reports as in force.</summary>
    internal ulong Endpoints { get; private set; }

    public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop)
    {
        Endpoints = request.Endpoints;
        return Task.FromResult(new HeartbeatReply { Period = Period });
    }

    public Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop)
    {
        if (FailReports > 0)
        {
            FailReports--;
            throw new IOException("no leader");
        }

        if (report.Updates.Any(u => u.TaskId == Refuses))
            throw new RpcException(RpcStatus.Unknown, "this one cannot be stored");
        foreach (var unpublished in report.Unpublished)
            Unpublished.Enqueue(unpublished);
        foreach (var update in report.Updates)
        {
            Last[update.TaskId] = update.Status;
            History.GetOrAdd(update.TaskId, _ => []).Enqueue(update.Status.State);
        }

        return Task.FromResult(new TaskStatusReply());
    }

    /// <summary>The last report of containers that are attached by hand, by container.</summary>
    internal IReadOnlyDictionary<string, AttachedContainer> Attached { get; private set; } =
        new Dictionary<string, AttachedContainer>();

    public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop) =>
        Task.FromResult(new FindNetworkReply { Network = new() { Id = new(new string('n', 25)), Name = request.Reference } });

    public Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop)
    {
        Attached = request.Containers.ToDictionary(c => c.ContainerId);
        return Task.FromResult(new AttachReply
        {
            Sequence = sequence,
            Addresses = [.. request.Containers.Select(
                (c, i) => new AttachedAddress { Address = c.Address.Length > 0 ? c.Address : $"10.0.9.{i + 2}" })],
        });
    }
}
